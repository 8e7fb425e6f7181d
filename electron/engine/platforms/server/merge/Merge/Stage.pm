# Extracts files beside the root, and then renames them into it. An interruption therefore leaves no partial file.
package Merge::Stage;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Exporter 'import';
use File::Basename qw(basename dirname);
use Merge::Deviations qw(declare);
use Merge::Files qw(at is_booted is_folder is_present is_sandbox make_folder move names_in read_lines remove);
use Merge::Programs qw(run uninterrupted);
use Merge::Record qw(content_of keep_copy requested);

our @EXPORT_OK = qw(extract_input stage_input hold_cron_files move_into_root);

# The input is any number of tar archives. Owners and ACLs follow the names.
sub extract_input($folder) {
  my @options = qw(-p -i --acls --xattrs --xattrs-include=* --keep-directory-symlink --warning=no-timestamp);
  run('tar', '-x', '-f', '-', @options, '-C', at($folder));
}

# The files go to STAGE/root.
sub stage_input($stage) {
  remove($stage);
  make_folder($stage, 0700);
  make_folder("$stage/root");
  extract_input("$stage/root");
}

# Gives the cron files of packages a name that cron ignores, on the target and in the stage.
sub hold_cron_files($stage) {
  declare(paused => requested('cron-files'));
  for my $path (grep { is_present($_) } map { ($_, "$stage/root$_") } requested('cron-files')) {
    move($path, dirname($path) . '/.blackstart-held-' . basename($path));
  }
}

# Keeps a copy of each replaced file whose path starts with the prefix. The caller holds dpkg's lock.
# The function `together` makes a change that only fits the new files.
# One process does all the renames, because no new one can start while the C library is half replaced.
sub move_into_root($stage, $kept_prefix, $together = undef) {
  my %is_mount = map { $_ => 1 } list_mounts();
  my $plan     = { is_mount => \%is_mount, kept_prefix => $kept_prefix, renames => [], copies => [] };
  # /usr has nearly all the bytes, and the stage may be on its mount.
  plan_renames($plan, "$stage/root/usr", '/usr') if is_folder("$stage/root/usr");
  make_folder("$stage/rest", 0700);
  move("$stage/root/$_", "$stage/rest/$_") for grep { $_ ne 'usr' } names_in("$stage/root");
  plan_renames($plan, onto_mount($plan, "$stage/rest", ''), '');

  uninterrupted 'Moving the files into place' => sub {
    run('sync', '-f', $stage, $plan->{copies}->@*) if is_booted() && !is_sandbox();
    $together->() if $together;
    move(@$_) for $plan->{renames}->@*;
    remove($plan->{copies}->@*, $stage);
  };
}

sub list_mounts() {
  return map { (split / /)[4] =~ s/\\(\d{3})/chr oct $1/ger } read_lines('/proc/self/mountinfo');
}

sub plan_renames($plan, $from, $to) {
  my $is_mount = $plan->{is_mount}{$to};
  if (is_folder($from) && -d at("$to/")) {
    $from = onto_mount($plan, $from, $to) if $is_mount || -l at($to);
    plan_renames($plan, "$from/$_", "$to/$_") for names_in($from);
    return;
  }
  return if $is_mount;
  if (is_present($to) && (is_folder($from) || is_folder($to))) {
    push $plan->{renames}->@*, [$to, "$to.blackstart-before_$^T"];
  } elsif (index($to, $plan->{kept_prefix}) == 0 && is_copyable($to)) {
    keep_copy($to) if !is_copyable($from) || content_of($from) ne content_of($to);
  }
  push $plan->{renames}->@*, [$from, $to];
}

sub is_copyable($path) { return -l at($path) || -f _ }

# A rename only works within one mount.
sub onto_mount($plan, $from, $to) {
  my $copy = "$to/moved.blackstart-stage";
  remove($copy);
  rename at($from), at($copy) or run('cp', '-a', at($from), at($copy));
  push $plan->{copies}->@*, $copy;
  return $copy;
}

1;
