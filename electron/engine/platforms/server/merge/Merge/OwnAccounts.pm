# The personal accounts that the target came with. They give way to production's ids, and keep their home folders.
package Merge::OwnAccounts;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use File::Basename qw(basename);
use List::Util qw(any);
use POSIX ();
use Merge::Files qw(at is_folder is_present is_real matching move read_lines);
use Merge::Programs qw(try_output_of);
use Merge::Record qw(answer requested);

# Takes the new user and group ids by the old ones, and returns a function that gives the files their new owners.
# It returns nothing if a service or a file outside these homes has such an id, because the target is then in use.
sub plan_new_owners($users, $groups, @homes) {
  return if any { !is_ordinary_home($_) } @homes;
  return if any { runs_service($_, $users) } matching('/proc/[0-9]*');
  my @files = list_files($users, $groups, @homes);
  for my $file (@files) {
    return unless any { index("$file->{path}/", at("$_/")) == 0 } @homes;
  }
  return sub {
    for my $file (@files) {
      POSIX::lchown($users->{ $file->{uid} } // $file->{uid}, $groups->{ $file->{gid} } // $file->{gid}, $file->{path});
    }
  };
}

# Keys that kept their old owner would lock the account out, and a link can lead to where they are not found.
sub is_ordinary_home($home) {
  return $home =~ m{^/home/.} && !any { is_present($_) && !is_real($_) } $home, "$home/.ssh/authorized_keys";
}

sub runs_service($process, $users) {
  my $owner = (stat at($process))[4];
  return 0 unless defined $owner && $users->{$owner};
  # The process may have ended by now.
  return any { m{:/system\.slice/(?!ssh\.|system-sshd?\.)} } eval { read_lines("$process/cgroup") };
}

# Other disks are left alone, because they may have survived with production's ids.
sub list_files($users, $groups, @homes) {
  my @tests = ('-false', (map { ('-o', '-uid', $_) } keys %$users), map { ('-o', '-gid', $_) } keys %$groups);
  my @skips = map { ('-path', at($_), '-prune', '-o') } qw(/run /tmp /var/tmp);
  my @tops  = map { at($_) } '/', @homes;
  local $/ = "\0";
  my @found = try_output_of('find', @tops, '-xdev', @skips, '(', @tests, ')', '-printf', '%U %G %p\0');
  return map { /^(\d+) (\d+) (.*)/s ? { uid => $1, gid => $2, path => $3 } : () } @found;
}

# The restore of /home has moved all its content aside, including the homes that no backup has.
sub bring_back_homes() {
  my %homes = map { m{^([^:]+):.*:(/home/[^/:]+):[^:]*$} } read_lines('/etc/passwd');
  # What is kept of production's accounts may be from a restore point that was rejected.
  delete @homes{ requested('accounts') };
  for my $home (grep { !is_present($_) } sort values %homes) {
    my @kept = grep { is_folder($_) } map { "$_/" . basename($home) } matching('/home{,/}.blackstart-before_*') or next;
    move($kept[-1], $home);
    answer(note => "The backup does not have $home, so the target keeps its own.");
  }
}

1;
