# Reads dpkg's database, orders versions as dpkg does, and takes its lock.
package Merge::Dpkg;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Exporter 'import';
use Fcntl qw(F_GETLK F_SETLK F_SETLKW F_WRLCK);
use Merge::Files qw(at read_file read_lines);
use Merge::Programs qw(try_output_of);
use Merge::Record qw(answer);

our @EXPORT_OK = qw($DPKG lock_dpkg read_packages read_diversions compare_versions provider_finder);

our $DPKG = '/var/lib/dpkg';

# Waits for the lock, which ends with the returned handle.
sub lock_dpkg() {
  open my $lock, '>', at("$DPKG/lock-frontend") or die "dpkg's lock: $!\n";
  my $whole_file = pack 's x62', F_WRLCK;
  return $lock if fcntl $lock, F_SETLK, $whole_file;
  answer(waiting => "Waiting for dpkg's lock on the target, which " . describe_holder($lock, $whole_file) . ' holds.');
  fcntl $lock, F_SETLKW, $whole_file or die "dpkg's lock: $!\n";
  return $lock;
}

# The arguments of the holder are left out, because they may contain a secret.
sub describe_holder($lock, $range) {
  fcntl $lock, F_GETLK, $range;
  my $pid = unpack 'x24 i', $range;
  my ($name) = $pid > 0 ? try_output_of('cat', "/proc/$pid/comm") : ();
  return defined $name ? "$name (PID $pid)" : 'another program';
}

sub read_packages($folder) {
  my @paragraphs = split /\n\n+/, read_file("$folder/status") =~ s/\n+\z//r;
  return grep { $_->{id} =~ /\A[a-z\d][\w.+-]*(?::[\w-]+)?\z/ai } map { parse_package($_) } @paragraphs;
}

# The id is the name of the package's files in dpkg's folder `info`.
sub parse_package($paragraph) {
  my %field = map { $_ => '' } qw(Package Version Status Architecture Multi-Arch);
  %field = (%field, map { /^([^:]+):\s*(.*)/s } split /\n(?=\S)/, $paragraph);
  return {
    id           => $field{'Multi-Arch'} eq 'same' ? "$field{Package}:$field{Architecture}" : $field{Package},
    name         => $field{Package},
    version      => $field{Version},
    source       => ($field{Source} // $field{Package}) =~ s/ .*//r,
    is_installed => scalar($field{Status} !~ / (?:config-files|not-installed)$/),
    is_held      => scalar($field{Status} =~ /^hold /),
    is_essential => scalar($paragraph =~ /^(?:Essential|Protected): yes$/m),
    depends      => [parse_relations(@field{qw(Pre-Depends Depends)})],
    conflicts    => [map { @$_ } parse_relations(@field{qw(Conflicts Breaks)})],
    provides     => [map { @$_ } parse_relations($field{Provides})],
    paragraph    => $paragraph,
  };
}

# Returns a list of alternatives for each entry.
sub parse_relations(@fields) {
  my @entries = map { split /,/ } grep { defined } @fields;
  return grep { @$_ } map { [map { parse_relation($_) } split /\|/] } @entries;
}

sub parse_relation($text) {
  my ($name, $operator, $version) = $text =~ /^\s*([^\s:(]+)[^(]*(?:\(([<=>]+)\s*([^\s)]+))?/ or return;
  return { name => $name, operator => $operator, version => $version };
}

# `by` is a package, or a colon for the administrator.
sub read_diversions($folder) {
  my @lines = read_lines("$folder/diversions");
  my @diversions;
  while (my ($from, $to, $by) = splice @lines, 0, 3) {
    push @diversions, { from => $from, to => $to, by => $by } if defined $by;
  }
  return @diversions;
}

sub compare_versions($one, $other) {
  state %keys;
  $keys{$_} //= sort_key($_) for $one, $other;
  return $keys{$one} cmp $keys{$other};
}

# Returns a text that sorts as deb-version(7) specifies: a tilde, the end of a part, letters, and then other signs.
sub sort_key($version) {
  my $key = '';
  for my $part (map { $_ || '0' } $version =~ /^(?:(\d+):)?(.*?)(?:-([^-]*))?$/) {
    my @pairs = $part =~ /(?=.)(\D*)0*(\d*)/g;
    while (my ($text, $number) = splice @pairs, 0, 2) {
      $key .= $text =~ s/([^a-z])/$1 eq '~' ? "\0" : chr(128 + ord $1)/gier;
      $key .= "\1" . chr(length $number) . $number;
    }
    $key .= "\1";
  }
  return $key;
}

sub satisfies($version, $relation) {
  return 1 unless $relation->{operator};
  return 0 unless defined $version;
  my $sign = qw(< = >)[1 + compare_versions($version, $relation->{version})];
  return index($relation->{operator}, $sign) >= 0;
}

# The function returns the packages that satisfy any of its relations, by their own name or one that they provide.
sub provider_finder(@packages) {
  my %offers;
  for my $owner (@packages) {
    push $offers{ $_->{name} }->@*, { owner => $owner, version => $_->{version} } for $owner, $owner->{provides}->@*;
  }
  return sub(@relations) {
    my @found;
    for my $relation (@relations) {
      push @found, grep { satisfies($_->{version}, $relation) } @{ $offers{ $relation->{name} } // [] };
    }
    return map { $_->{owner} } @found;
  };
}

1;
