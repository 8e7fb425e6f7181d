#!/usr/bin/perl
# Moves a staged tree into the root. Arguments: STAGE KEPT_FOLDER KEPT_PREFIX [EXPECTED_STATUS]
# Every system with dpkg has perl-base. One process does all the renames, because no new one can start while the C
# library is half replaced. Each rename is atomic, and happens only once the content is on disk.
use strict;
use warnings;
use Fcntl;

my ($stage, $kept, $kept_prefix, $expected_status) = @ARGV;
my (@renames, @copies);

sub run { system(@_) == 0 or die "$_[0] failed\n" }

sub is_folder { !-l $_[0] && -d _ }

sub content {
  my ($path) = @_;
  return readlink($path) . "\n" if -l $path;
  open my $file, '<', $path or die "$path: $!\n";
  local $/;
  return <$file> // '';
}

sub keep {
  my ($from, $to) = @_;
  return if index($to, $kept_prefix) != 0 || !(-l $to || -f $to);
  my $old = content($to);
  return if (-l $from || -f $from) && content($from) eq $old;
  my $copy = $kept . $to . (-l $to ? '.symlink' : '');
  run('mkdir', '-p', $copy =~ s{/[^/]*\z}{}r);
  open my $file, '>', $copy or die "$copy: $!\n";
  print {$file} $old;
  close $file or die "$copy: $!\n";
}

# A rename only works within one mount.
sub on_same_mount {
  my ($from, $to) = @_;
  my $copy = "$to/moved.blackstart-stage";
  run('rm', '-rf', $copy);
  rename $from, $copy or run('cp', '-a', $from, $copy);
  push @copies, $copy;
  return $copy;
}

my %is_mount = map { (split / /)[4] =~ s/\\(\d{3})/chr oct $1/ger => 1 } split /\n/, content("/proc/$$/mountinfo");

sub plan {
  my ($from, $to) = @_;
  if (is_folder($from) && -d "$to/") {
    $from = on_same_mount($from, $to) if $to ne '' && ($is_mount{$to} || -l $to);
    opendir my $folder, $from or die "$from: $!\n";
    plan("$from/$_", "$to/$_") for sort grep { !/\A\.\.?\z/ } readdir $folder;
    return;
  }
  return if $is_mount{$to};
  my $is_other_kind = lstat($to) && (is_folder($from) || is_folder($to));
  if ($is_other_kind) { push @renames, [$to, "$to.blackstart-before_$^T"] } else { keep($from, $to) }
  push @renames, [$from, $to];
}

umask 077;
open my $lock, '>', '/var/lib/dpkg/lock-frontend' or die "dpkg's lock: $!\n";
my $whole_file = pack 's x62', F_WRLCK;
fcntl $lock, F_SETLKW, $whole_file or die "dpkg's lock: $!\n";
if ($expected_status && content($expected_status) ne content('/var/lib/dpkg/status')) {
  die "Another program has changed the target's packages meanwhile. Retry.\n";
}
# /usr has nearly all the bytes, and the stage may be on its mount.
plan("$stage/usr", '/usr') if -d "$stage/usr";
my $rest = "$stage/../rest";
mkdir $rest or die "$rest: $!\n";
opendir my $top, $stage or die "$stage: $!\n";
rename "$stage/$_", "$rest/$_" or die "$_: $!\n" for grep { !/\A(?:\.\.?|usr)\z/ } readdir $top;
plan(on_same_mount($rest, ''), '');

# A lost connection must not stop it from here on.
$SIG{$_} = 'IGNORE' for qw(HUP INT PIPE TERM);
setpgrp;
run('sync', '-f', $stage, @copies) unless -e '/run/blackstart-sandbox';
rename $_->[0], $_->[1] or die "$_->[1]: $!\n" for @renames;
run('rm', '-rf', @copies);
