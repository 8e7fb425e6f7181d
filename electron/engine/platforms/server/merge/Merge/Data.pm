# Gives the restored data what production had and its backups do not bring. It runs before the services start.
package Merge::Data;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Cwd qw(realpath);
use File::Basename qw(dirname);
use List::Util qw(any first);
use Merge::Files qw(at is_booted is_folder is_present is_real is_sandbox matching move names_in read_file read_lines
  remove write_file);
use Merge::OwnAccounts;
use Merge::Programs qw(output_of run succeeds try_output_of try_run uninterrupted);
use Merge::Record qw(answer list_some requested set_aside);
use Merge::Stage qw(stage_input);

my $STAGE = '/settings.blackstart-stage';

# The input has the layers of the folders, and of the settings that are inside a data folder.
sub complete() {
  stage_input($STAGE);
  Merge::OwnAccounts::bring_back_homes();
  set_links_aside($_) for requested('data-folders');
  add_missing("$STAGE/root$_", $_) for grep { is_folder("$STAGE/root$_") } requested('data-folders');
  remove($STAGE);
  set_aside($_) for grep { is_in_data($_) && is_real(dirname($_)) && !is_folder($_) } requested('reverted');
  restore_hard_links() unless is_sandbox();
  dig_holes();
  set_capabilities();
  uninterrupted('Adding swap' => \&add_swap_files) unless is_sandbox();
}

# The settings in a data folder are put back as root. A link from the backup must not direct them elsewhere.
sub set_links_aside($folder) {
  for my $setting (grep { index($_, "$folder/") == 0 } requested('settings')) {
    my $path = $folder;
    for my $name (grep { length } split m{/}, substr dirname($setting), length $folder) {
      my $parent = realpath(at($path)) // last;
      $path .= "/$name";
      next if !-l at($path) || index(realpath(at($path)) // '', "$parent/") == 0;
      move($path, "$path.blackstart-before_$^T");
      answer(todo => "Check $path, which was a folder in production. The backup's link has been renamed");
    }
  }
}

sub is_in_data($path) { return any { index($path, "$_/") == 0 } requested('data-folders') }

sub add_missing($from, $to) {
  return run('mv', '-T', '--', at($from), at($to)) unless is_present($to);
  return unless is_folder($from) && is_folder($to);
  add_missing("$from/$_", "$to/$_") for names_in($from);
}

# A link from a backup must not direct a change to another file.
sub is_plain_file($path) { return -f at($path) && is_real($path) }

# Each folder is restored by itself, so a file with names in several of them has come back as copies.
sub restore_hard_links() {
  my (@earlier, @failed);
  for my $path (requested('hard-links')) {
    @earlier = () if $path eq '';
    next unless is_in_data($path) && is_plain_file($path);
    my $source = first { is_copy($_, $path) } @earlier;
    if (!defined $source) {
      push @earlier, $path;
    } elsif (!is_linked($source, $path) && !succeeds(qw(ln -fT --), at($source), at($path))) {
      push @failed, $path;
    }
  }
  answer(note => 'Warning: these hard links could not be created, and are copies: ' . list_some(@failed)) if @failed;
}

sub status_of($path, @fields) { return join ' ', (stat at($path))[@fields] }

sub is_linked($one, $other) { return status_of($one, 0, 1) eq status_of($other, 0, 1) }

# The mode, owner, group, size and time must match too, so that a link changes nobody's access.
sub is_copy($one, $other) {
  my @fields = (2, 4, 5, 7, 9);
  return 0 if status_of($one, @fields) ne status_of($other, @fields);
  return is_linked($one, $other) || succeeds(qw(cmp -s --), at($one), at($other));
}

# Only zeros are removed, but a program that has the file open might just be replacing them.
sub dig_holes() {
  my @paths   = grep { is_plain_file($_) } requested('sparse-files') or return;
  my %is_open = map  { (readlink(at($_)) // '') => 1 } matching('/proc/[0-9]*/fd/*');
  dig_holes_in($_) for grep { !$is_open{$_} } @paths;
}

# The kernel counts this as a write, which changes the time and removes the capabilities.
sub dig_holes_in($path) {
  my $file           = at($path);
  my @times          = (stat $file)[8, 9];
  my ($capabilities) = join("\n", try_output_of('getcap', $file)) =~ /\A\Q$file\E (.+)/;
  answer(note => "Warning: $path uses more disk space than in production.") unless try_run(qw(fallocate -d), $file);
  run('setcap', $capabilities, $file) if $capabilities;
  utime @times, $file;
}

# A backup is untrusted, so only the content that had them in production gets them.
sub set_capabilities() {
  for my $line (requested('capabilities')) {
    my ($digest, $value, $path) = split /\t/, $line, 3;
    next unless is_plain_file($path);
    my $is_same = any { /^\\?$digest / } output_of('sha256sum', at($path));
    if ($is_same && try_run('setcap', $value, at($path))) {
      answer(note => "$path has production's capabilities: $value.");
    } else {
      my $cause = $is_same ? 'did not accept its capabilities' : "differs from production's";
      answer(todo => "$path $cause. If you trust it, give it $value with setcap");
    }
  }
}

# A target that has swap keeps its own.
sub add_swap_files() {
  return if any { m{^/} } read_lines('/proc/swaps');
  for my $line (requested('swap-files')) {
    my ($bytes, $path) = split / /, $line, 2;
    next if any { /^\s*\Q$path\E\s/ } read_lines('/etc/fstab');
    if (create_swap_file($path, $bytes)) {
      my $fstab = is_present('/etc/fstab') ? read_file('/etc/fstab') : '';
      write_file('/etc/fstab.blackstart-stage', "$fstab\n$path none swap sw,nofail 0 0\n");
      run('sync', at('/etc/fstab.blackstart-stage'));
      move('/etc/fstab.blackstart-stage', '/etc/fstab');
    } else {
      answer(todo => sprintf 'Add %d MB of swap, because the swap file %s could not be created', $bytes / 1e6, $path);
    }
  }
}

# The data needs the disk more, so the file takes at most half of the free space.
sub create_swap_file($path, $bytes) {
  # A container shares the kernel, and with it the swap, of another machine.
  return 0 if is_present($path) || is_present('/run/systemd/container');
  write_file($path, '', 0600);
  my (undef, $free) = output_of(qw(df --block-size=1 --output=avail), at($path));
  my @commands = ([qw(fallocate --length), $bytes], ['mkswap'], is_booted() ? ['swapon'] : ());
  my $has_failed = $bytes > $free / 2 || any { !try_run(@$_, at($path)) } @commands;
  remove($path) if $has_failed;
  return !$has_failed;
}

1;
