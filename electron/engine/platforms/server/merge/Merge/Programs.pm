# Runs the target's programs, never through a shell.
package Merge::Programs;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Exporter 'import';
use POSIX ();

our @EXPORT_OK = qw(run try_run succeeds output_of try_output_of uninterrupted);

# Returns the lines of the output, and leaves the status in $?.
sub execute($is_quiet, @command) {
  my $child = open(my $output, '-|') // die "$command[0]: $!\n";
  if ($child == 0) {
    open STDERR, '>', '/dev/null' if $is_quiet;
    exec { $command[0] } @command or POSIX::_exit(127);
  }
  chomp(my @lines = <$output>);
  close $output;
  return @lines;
}

sub output_of(@command) {
  my @lines = execute(0, @command);
  die "$command[0] failed.\n" if $?;
  return @lines;
}

# Ignores a failure and its message.
sub try_output_of(@command) { return execute(1, @command) }

sub run(@command) {
  output_of(@command);
  return;
}

# Returns whether the command succeeded, and shows its message.
sub try_run(@command) {
  execute(0, @command);
  return $? == 0;
}

# The same without a message.
sub succeeds(@command) {
  execute(1, @command);
  return $? == 0;
}

# Does work that a lost connection must not stop halfway.
sub uninterrupted($title, $work) {
  my $child = fork // die "$title: $!\n";
  if ($child == 0) {
    local @SIG{qw(HUP INT PIPE TERM)} = ('IGNORE') x 4;
    POSIX::setsid();
    my $has_succeeded = eval { $work->(); 1 };
    print STDERR $@;
    POSIX::_exit($has_succeeded ? 0 : 1);
  }
  waitpid $child, 0;
  die "$title failed.\n" if $?;
}

1;
