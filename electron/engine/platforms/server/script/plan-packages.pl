#!/usr/bin/perl
# Does the work of planPackages on the target, and a test compares the two. It reads production/ and target/, and writes
# the new status and the lists in .plan/. Its argument matches the names of a server's own packages.
use strict;
use warnings;
use List::Util qw(any first);

my $own = qr/$ARGV[0]/;

sub content { open my $file, '<', $_[0] or die "$_[0]: $!\n"; local $/; <$file> // '' }

sub write_lines {
  my ($path, @lines) = @_;
  open my $file, '>', $path or die "$path: $!\n";
  print {$file} map { "$_\n" } @lines;
  close $file or die "$path: $!\n";
}

sub relations {
  grep { @$_ } map { [map { /^\s*([^\s:(]+)[^(]*(?:\(([<=>]+)\s*([^\s)]+))?/ ? [$1, $2, $3] : () } split /\|/] }
    map { split /,/, $_ // '' } @_;
}

sub parse_package {
  my ($paragraph) = @_;
  my %field = map { /^([^:]+):\s*(.*)/s } split /\n(?=\S)/, $paragraph;
  return {
    id => $field{Package} . (($field{'Multi-Arch'} // '') eq 'same' ? ":$field{Architecture}" : ''),
    name => $field{Package},
    version => $field{Version},
    source => ($field{Source} // $field{Package}) =~ s/ .*//r,
    installed => scalar(($field{Status} // '') !~ / (?:config-files|not-installed)$/),
    essential => scalar($paragraph =~ /^(?:Essential|Protected): yes$/m),
    depends => [relations(@field{qw(Pre-Depends Depends)})],
    conflicts => [map { @$_ } relations(@field{qw(Conflicts Breaks)})],
    provides => [map { @$_ } relations($field{Provides})],
    paragraph => $paragraph,
  };
}

sub read_status { map { parse_package($_) } split /\n\n+/, content("$_[0]/status") =~ s/\n+\z//r }

# Returns a text that sorts as deb-version(7) specifies.
sub sort_key {
  my $key = '';
  for my $part (map { $_ || '0' } $_[0] =~ /^(?:(\d+):)?(.*?)(?:-([^-]*))?$/) {
    my @pairs = $part =~ /(?=.)(\D*)0*(\d*)/g;
    while (my ($text, $number) = splice @pairs, 0, 2) {
      $key .= ($text =~ s/([^a-z])/$1 eq '~' ? "\0" : chr(128 + ord $1)/gier) . "\1" . chr(length $number) . $number;
    }
    $key .= "\1";
  }
  return $key;
}

my %keys;
sub compare { ($keys{ $_[0] } //= sort_key($_[0])) cmp ($keys{ $_[1] } //= sort_key($_[1])) }

sub finder {
  my %offers;
  for my $one (@_) {
    push @{ $offers{ $_->[0] } }, [$one, $_->[2]] for [$one->{name}, '=', $one->{version}], @{ $one->{provides} };
  }
  return sub {
    map {
      my ($name, $operator, $wanted) = @$_;
      map { $_->[0] }
        grep { !$operator || defined $_->[1] && index($operator, qw(= > <)[compare($_->[1], $wanted)]) >= 0 }
        @{ $offers{$name} // [] };
    } @_;
  };
}

sub unique { my %seen; grep { !$seen{$_}++ } @_ }
sub by_id { map { $_->{id} => $_ } @_ }
sub ids { map { $_->{id} } @_ }

sub unsatisfied {
  my $find = finder(@_);
  grep { grep { !$find->(@$_) } @{ $_->{depends} } } @_;
}

sub conflicts {
  my $find = finder(@_);
  map { my $one = $_; map { [$one, $_] } grep { $_->{name} ne $one->{name} } $find->(@{ $one->{conflicts} }) } @_;
}

sub broken { unique(unsatisfied(@_), map { @$_ } conflicts(@_)) }

my @known = read_status('target');
my @target = grep { $_->{installed} } @known;
my @wanted = grep { $_->{installed} && $_->{name} !~ $own } read_status('production');
my %wanted = by_id(@wanted);
my %present = by_id(@target);
my %selection = %present;
sub selected { map { $selection{$_} // () } unique(ids(@target, @wanted)) }

my @older;
for my $one (@wanted) {
  my $present = $present{ $one->{id} };
  my $order = $present ? compare($one->{version}, $present->{version}) : 1;
  $selection{ $one->{id} } = $one if $order > 0;
  push @older, $order > 0 ? $present : $one if $present && $order;
}
my $faults = broken(selected());
for my $source (unique(map { $_->{source} } @older)) {
  last unless $faults;
  my %tried = (%selection, by_id(grep { $_->{source} eq $source } @older));
  my $left = broken(values %tried);
  ($faults, %selection) = ($left, %tried) if $left < $faults;
}

my %roots = by_id(grep { $_->{essential} || $_->{name} =~ /$own|^(?:apt|openssh-server|sudo|systemd|systemd-sysv)$/ } @target);
my ($find, @queue) = (finder(@target), values %roots);
my %vital;
while (my $one = shift @queue) {
  push @queue, map { ($find->(@$_))[0] // () } @{ $one->{depends} } unless $vital{ $one->{id} }++;
}
my %was_unsatisfied = by_id(unsatisfied(selected()));
sub orphans { grep { !$was_unsatisfied{ $_->{id} } } unsatisfied(@_) }

sub is_removable {
  my ($id) = @_;
  !$wanted{$id} && !$roots{$id} && !any { $vital{$_} } ids(orphans(grep { $_->{id} ne $id } selected()));
}

for my $pair (conflicts(selected())) {
  my @pair = ids(@$pair);
  next if any { !$selection{$_} } @pair;
  delete $selection{ (first { is_removable($_) } @pair) // (first { !$present{$_} } @pair) // '' };
}
while (my $orphan = first { is_removable($_) } ids(orphans(selected()))) { delete $selection{$orphan} }

sub diversions { map { [split /\n/] } content("$_[0]/diversions") =~ m{^(/.*\n/.*\n.+)$}gm }

sub missing {
  my %has = map { $_->[0] => 1 } @{ $_[1] };
  map { @$_ } grep { !$has{ $_->[0] } } @{ $_[0] };
}

my @copied = grep { ($selection{ $_->{id} } // 0) == $_ } @wanted;
my %copied = by_id(@copied);
my @diversions = ([grep { $_->[2] !~ $own } diversions('production')], [diversions('target')]);
mkdir '.plan';
write_lines('status', map { "$_->{paragraph}\n" } (grep { !$copied{ $_->{id} } } @known), @copied);
write_lines('.plan/copied', ids(@copied));
write_lines('.plan/replaced', grep { $copied{$_} } ids(@target));
write_lines('.plan/removed', grep { !$selection{$_} } ids(@target));
write_lines('.plan/skipped', grep { !$selection{$_} } ids(@wanted));
write_lines('.plan/broken', ids(broken(selected())));
write_lines('.plan/new-diversions', missing(@diversions));
write_lines('.plan/own-diversions', missing(reverse @diversions));
