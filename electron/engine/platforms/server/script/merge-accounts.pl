#!/usr/bin/perl
# Does the work of mergeAccounts on the target, and a test compares the two.
# It reads production/ and target/, and writes etc/. Arguments: OPERATOR ATTACK
use strict;
use warnings;

my ($operator, $attack) = @ARGV;
my @files = qw(passwd group shadow gshadow);
my (%production, %target, %order);
for my $side ([target => \%target], [production => \%production]) {
  my ($folder, $tables) = @$side;
  for my $table (@files) {
    open my $file, '<', "$folder/$table" or die "$folder/$table: $!\n";
    while (<$file>) {
      s/^\s+|\n//g;
      next if /^(#|$)/;
      my @fields = split /:/, $_, -1;
      if (!/^[^:+-][^:]*:/ || $tables->{$table}{ $fields[0] }) {
        warn "Warning: The target's /etc/$table: line $. is not merged. It is only kept in /var/lib/blackstart-kept.\n";
        next;
      }
      $tables->{$table}{ $fields[0] } = \@fields;
      push @{ $order{$folder}{$table} }, $fields[0];
    }
  }
}

sub unique { my %seen; grep { !$seen{$_}++ } @_ }

sub assign_ids {
  my ($table) = @_;
  my @wanted = @{ $production{$table} }{ @{ $order{production}{$table} } };
  my %used = map { $_->[2] => 1 } values %{ $target{$table} };
  my %reserved = (%used, map { $_->[2] => 1 } @wanted);
  my %ids;
  $ids{ $_->[2] } //= $target{$table}{ $_->[0] }[2] for grep { $target{$table}{ $_->[0] } } @wanted;
  for my $old (map { $_->[2] } @wanted) {
    next if exists $ids{$old};
    ($ids{$old}) = $used{$old} ? grep { !$reserved{$_} } ($old < 1000 ? reverse(100 .. 999) : (), 1000 .. 59999) : $old;
    $reserved{ $ids{$old} } = 1;
  }
  return %ids;
}

my %users = assign_ids('passwd');
my %groups = assign_ids('group');

for my $fields (values %{ $production{shadow} }) {
  $fields->[1] =~ s/!blackstart!//;
  $fields->[1] =~ s/^(?![!*])/!blackstart!/ if $attack eq 'yes';
}
while (my ($name, $fields) = each %{ $production{group} }) {
  my $present = $target{group}{$name} // [];
  my $secret = $production{gshadow}{$name} // [];
  my $members = join ',', unique(map { ($_->[3] // '') =~ /[^,]+/g } $fields, $present);
  $target{group}{$name} = [$name, 'x', $present->[2] // $groups{ $fields->[2] }, $members];
  $target{gshadow}{$name} = [$name, $secret->[1] // '!', $secret->[2] // '', $members];
}
while (my ($name, $fields) = each %{ $production{passwd} }) {
  my $secret = $production{shadow}{$name};
  if ($name eq $operator && $target{shadow}{$name}) {
    $target{shadow}{$name}[1] = $secret->[1] if $secret && $secret->[1] =~ /^\$/;
    next;
  }
  $fields->[2] = $target{passwd}{$name}[2] // $users{ $fields->[2] };
  $fields->[3] = $groups{ $fields->[3] } // $fields->[3];
  $target{passwd}{$name} = $fields;
  $target{shadow}{$name} = $secret if $secret;
}

mkdir 'etc';
for my $table (@files) {
  my @names = unique(map { @{ $_ // [] } } $order{target}{$table}, $order{production}{ $table =~ /^g/ ? 'group' : 'passwd' });
  open my $file, '>', "etc/$table" or die "$table: $!\n";
  print {$file} join(':', @$_), "\n" for grep { defined } map { $target{$table}{$_} } @names;
  close $file or die "$table: $!\n";
}
