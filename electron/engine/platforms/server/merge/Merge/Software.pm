# Adds the packages that the target lacks, or has in an older version. Maintainer scripts do not run, because what they
# did in production comes with the settings.
package Merge::Software;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Cwd qw(realpath);
use File::Basename qw(basename dirname);
use POSIX ();
use Merge::Deviations qw(declare withdraw);
use Merge::Dpkg qw($DPKG lock_dpkg read_diversions read_packages);
use Merge::Files qw(at is_booted is_present is_sandbox matching move read_file read_lines remove write_file write_lines);
use Merge::Layers qw(list_received receive_layers stage_layers);
use Merge::PackagePlan qw(by_id ids_of plan_first plan_packages);
use Merge::Programs qw(run succeeds try_output_of);
use Merge::Record qw($REQUEST $STATE answer list_some requested);
use Merge::Stage qw(hold_cron_files move_into_root);

# Only /usr is on disk in a sandbox.
my $STAGE = '/usr/software.blackstart-stage';
my $ROOT  = "$STAGE/root";
my $PLAN  = "$STATE/software-plan";
# This list outlives an interruption, unlike the lists of the replaced packages.
my $REPLACED_FILES = "$STATE/replaced-files";
my $COPIED         = "$STATE/copied-packages";
my $WAIT_SECONDS   = 600;
my @IN_TARGET      = is_booted() ? () : ('--root', at(''));

sub remove_conflicts() {
  wait_for_first_boot() if is_booted() && !is_sandbox();
  my @removed = ids_of(compare_with_target()->{removed}->@*) or return;
  answer(note => 'Removing ' . join(', ', @removed) . '. Their settings stay.');
  local $ENV{DEBIAN_FRONTEND} = 'noninteractive';
  run('dpkg', @IN_TARGET, qw(--remove --force-depends --), @removed);
}

# Answers with the packages whose layers `stage` needs, and with the layers that an earlier attempt has received.
sub plan() {
  my $lock     = lock_dpkg();
  my $plan     = compare_with_target();
  my @copied   = $plan->{copied}->@*;
  my @replaced = ids_of($plan->{replaced}->@*);
  my @merged   = merge_status(@copied);
  carry_holds(@merged);
  declare_kept(\@merged, ids_of(@copied), read_lines($COPIED));
  write_plan(\@merged, \@copied, \@replaced);
  my $added = @copied - @replaced;
  answer(note => "Packages: adding $added, and replacing " . @replaced . " with production's version.");
  # A sandbox lacks the kernel and the other packages that every real server has.
  report_remaining_work($plan) unless is_sandbox();
}

# The same for only the named packages and their dependencies. Without an answer, there is nothing to stage.
sub plan_programs(@names) {
  my %is_wanted = map { $_->{name} => 1 } list_installed($REQUEST);
  my @wanted    = grep { $is_wanted{$_} } @names or return;
  my $lock      = lock_dpkg();
  my @copied    = plan_first(compare_with_target(), [list_installed($DPKG)], @wanted) or return;
  write_plan([merge_status(@copied)], \@copied, []);
}

sub merge_status(@copied) {
  my %copied = by_id(@copied);
  return (grep { !$copied{ $_->{id} } } read_packages($DPKG)), @copied;
}

sub write_plan($merged, $copied, $replaced) {
  write_file("$PLAN/old-status", read_file("$DPKG/status"));
  write_lines("$PLAN/status", [map { "$_->{paragraph}\n" } @$merged]);
  write_lines("$PLAN/replaced", $replaced);
  write_lines("$PLAN/copied", [ids_of(@$copied)]);
  answer(copy     => ids_of(@$copied));
  answer(received => list_received());
}

sub stage() {
  remove($STAGE);
  my @digests = receive_layers();
  sync_meanwhile() if is_booted() && !is_sandbox();
  stage_layers($STAGE, @digests);
}

sub apply() {
  my $lock = lock_dpkg();
  die "The software is not staged. Retry.\n" unless is_present($ROOT);
  die "Another program has changed the target's packages meanwhile. Retry.\n"
    if read_file("$PLAN/old-status") ne read_file("$DPKG/status");
  my @replaced = read_lines("$PLAN/replaced");
  write_file("$ROOT$DPKG/status", read_file("$PLAN/status"));
  hold_cron_files($STAGE);
  merge_diversions();
  keep_edited_conffiles(@replaced);
  write_lines($REPLACED_FILES, [read_lines($REPLACED_FILES), map { list_old_files($_) } @replaced]);
  write_lines($COPIED, [read_lines($COPIED), read_lines("$PLAN/copied")]);
  move_into_root($STAGE, '/etc/');
  remove_obsolete_files();
  run('ldconfig') if is_booted();
  remove($REPLACED_FILES, $PLAN);
}

# A new server updates itself, which would outdate the plan. The timers start again with production's supporting units.
sub wait_for_first_boot() {
  succeeds(qw(systemctl stop apt-daily.timer apt-daily-upgrade.timer));
  my @list_jobs = qw(systemctl list-jobs --no-legend cloud-config.service cloud-final.service apt-daily*.service);
  my %is_named;
  while (time - $^T < $WAIT_SECONDS) {
    my @units = map { /(\S+\.service)/ } try_output_of(@list_jobs) or last;
    answer(waiting => "Waiting for $_ to finish on the target.") for grep { !$is_named{$_}++ } @units;
    sleep 1;
  }
  lock_dpkg();
}

sub carry_holds(@merged) {
  my $own  = own_pattern();
  my %held = by_id(grep { $_->{is_held} && $_->{name} !~ $own } list_installed($REQUEST));
  for my $one (grep { $held{ $_->{id} } && $_->{is_installed} } @merged) {
    my $wanted = $held{ $one->{id} }{version};
    $one->{paragraph} =~ s/^Status: \S+/Status: hold/m;
    answer(todo => "Check the package $one->{id}, which is held at $one->{version} instead of production's $wanted")
      if $one->{version} ne $wanted;
  }
}

# The files of these packages are the target's.
sub declare_kept($merged, @copied) {
  my %is_copied = map { $_ => 1 } @copied;
  my %version   = map { $_->{id} => $_->{version} } grep { $_->{is_installed} } @$merged;
  my $own       = own_pattern();
  my (@same, @other);
  for my $one (grep { !$is_copied{ $_->{id} } } list_installed($REQUEST)) {
    my $is_same = ($version{ $one->{id} } // '') eq $one->{version} && $one->{name} !~ $own;
    push @{ $is_same ? \@same : \@other }, $one->{id};
  }
  withdraw(qw(same-package own-package own-edit));
  declare('same-package', @same);
  declare('own-package',  @other);
  declare('own-edit',     list_edited_conffiles(read_packages($DPKG)));
}

sub list_edited_conffiles(@packages) {
  my %shipped = map { $_->{paragraph} =~ m{^ (/.+) ([\da-f]{32})$}mg } @packages;
  my %path_of = map { at($_) => $_ } grep { -f at($_) } keys %shipped or return;
  my %sum     = map { reverse /^(\S+)  (.+)/ } try_output_of('md5sum', '--', keys %path_of);
  return map { $path_of{$_} } grep { $sum{$_} ne $shipped{ $path_of{$_} } } sort keys %sum;
}

sub own_pattern() {
  my $pattern = join '|', requested('own-packages'), map { "^\Q$_\E\$" } requested('kernel-modules');
  return qr/$pattern/;
}

sub list_installed($folder) { return grep { $_->{is_installed} } read_packages($folder) }

sub compare_with_target() {
  return plan_packages([list_installed($REQUEST)], [list_installed($DPKG)], own_pattern(), requested('own-updates'));
}

sub report_remaining_work($plan) {
  my $skipped = list_some(ids_of($plan->{skipped}->@*));
  my $broken  = list_some(ids_of($plan->{broken}->@*));
  answer(todo => "Once the server is online, install the packages that conflict with its own: $skipped") if $skipped;
  answer(todo => qq(Once the server is online, run "apt --fix-broken install" for $broken)) if $broken;
  my $modules = list_some(grep { /-dkms$/ } ids_of($plan->{copied}->@*));
  answer(todo => qq(Install the headers of the new kernel, and run "dkms autoinstall" for $modules)) if $modules;
  my %is_present = map { $_->{name} => 1 } list_installed($DPKG);
  my $prebuilt   = list_some(grep { !$is_present{$_} } requested('kernel-modules'));
  answer(todo => "Install the new kernel's counterparts of $prebuilt") if $prebuilt;
}

# Writes to disk while the layers are extracted. That shortens the sync before the renames.
sub sync_meanwhile() {
  my $parent = $$;
  return if fork // 1;
  open STDIN,  '<', '/dev/null';
  open STDOUT, '>', '/dev/null';
  open STDERR, '>', '/dev/null';
  succeeds(qw(sync -f /usr)) while sleep(1) && getppid() == $parent;
  POSIX::_exit(0);
}

sub merge_diversions() {
  my $own        = own_pattern();
  my %production = map { $_->{from} => $_ } grep { $_->{by} !~ $own } read_diversions($REQUEST);
  my %target     = map { $_->{from} => $_ } read_diversions($DPKG);
  follow_diversion($target{$_}) for grep { !$production{$_} } sort keys %target;
  my @added = grep { !$target{$_} } sort keys %production or return;
  my %is_packaged = map { $_ => 1 } grep { $production{$_} } map { read_lines($_) } matching("$DPKG/info/*.list");
  add_diversion($production{$_}, $is_packaged{$_}) for @added;
}

# A package's file goes where the target has diverted it.
sub follow_diversion($diversion) {
  my $from = $ROOT . resolve_folder($diversion->{from});
  move($from, $ROOT . resolve_folder($diversion->{to})) if is_present($from);
}

# A diversion may name /bin for /usr/bin.
sub resolve_folder($path) {
  my $folder = dirname($path);
  my $real   = -d at($folder) ? substr(realpath(at($folder)), length at('')) : resolve_folder($folder);
  return "$real/" . basename($path);
}

# The diverted file is copied instead of moved, because the target may need it until its replacement is there.
# Debian also diverts names in /lib that no package has. A copy of such a library would attract its links.
sub add_diversion($diversion, $is_packaged) {
  my ($from, $to, $by) = $diversion->@{qw(from to by)};
  run('cp', '-a', '--', at($from), at($to)) if $is_packaged && is_present($from) && !is_present($to);
  my $owner = $by eq ':' ? '--local' : "--package=$by";
  run('dpkg-divert', @IN_TARGET, '--quiet', '--no-rename', $owner, '--divert', $to, '--add', $from);
}

# As in an upgrade, an edited configuration file stays. The operator's login may depend on it.
sub keep_edited_conffiles(@ids) {
  my %package = by_id(read_packages($DPKG));
  remove(map { "$ROOT$_" } list_edited_conffiles(@package{@ids}));
}

sub list_old_files($package) {
  my @scripts = map { "$DPKG/info/$package.$_" } qw(preinst postinst prerm postrm triggers);
  return read_lines("$DPKG/info/$package.list"), grep { !is_present("$ROOT$_") } @scripts;
}

# Removes the files that only the replaced versions had. A file may have moved between /lib and /usr/lib.
sub remove_obsolete_files() {
  my %obsolete = map { $_ => 1 } grep { !m{^/etc/} } read_lines($REPLACED_FILES) or return;
  for my $list (matching("$DPKG/info/*.list"), "$DPKG/diversions") {
    delete @obsolete{ $_, "/usr$_" } for map { s{^/usr/}{/}r } read_lines($list);
  }
  remove(grep { !-d at($_) } keys %obsolete);
}

1;
