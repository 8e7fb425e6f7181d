# What the merge was asked to do, what it answers, and what it keeps of the files that it replaces.
package Merge::Record;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Exporter 'import';
use File::Basename qw(dirname);
use POSIX qw(strftime);
use Merge::Files qw(at is_present make_folder read_file remove write_file);

our @EXPORT_OK = qw($STATE $REQUEST $COMMAND requested answer list_some content_of keep_copy set_aside);

our $STATE   = '/var/lib/blackstart-server';
our $REQUEST = "$STATE/merge/request";
our $COMMAND = "/usr/bin/env LC_ALL=C perl $STATE/merge/merge.pl";

my $MAX_NAMED = 5;
my $ATTEMPT   = strftime("before_%Y%m%d_%H%M%S_$$", gmtime);

# Returns a list of request.ts.
sub requested($name) { return split /\0/, read_file("$REQUEST/$name") }

sub answer($kind, @texts) {
  say "$kind ", s/[[:cntrl:]]/?/agr for @texts;
}

sub list_some(@names) {
  my @named = splice @names, 0, $MAX_NAMED;
  return join(', ', @named) . (@names ? ' and ' . @names . ' more' : '');
}

sub content_of($path) {
  return -l at($path) ? readlink(at($path)) . "\n" : read_file($path);
}

sub keep_copy($path) {
  my ($system) = requested('system');
  my $copy = "/var/lib/blackstart-kept/$system/$ATTEMPT$path" . (-l at($path) ? '.symlink' : '');
  make_folder(dirname($copy), 0700);
  write_file($copy, content_of($path), 0600);
}

sub set_aside($path) {
  return unless is_present($path);
  keep_copy($path);
  remove($path);
}

1;
