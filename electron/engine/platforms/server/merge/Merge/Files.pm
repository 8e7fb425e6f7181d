# Reads and writes the target's files. The target is the root in which the program is installed, so it can be a folder.
# All paths are absolute within that root.
package Merge::Files;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Cwd qw(realpath);
use Exporter 'import';
use File::Basename qw(dirname);
use File::Glob qw(bsd_glob);
use File::Path ();

our @EXPORT_OK = qw(at is_booted is_sandbox is_present is_folder is_real has_content matching names_in read_file
  read_lines write_file write_lines make_folder move remove);

my ($ROOT) = realpath(__FILE__) =~ m{\A(.*)/var/lib/blackstart-server/}s or die "The merge program is not installed.\n";

# Returns the path under which this process and its programs find a file.
sub at($path) { return "$ROOT$path" }

# A folder has no kernel and no units.
sub is_booted() { return $ROOT eq '' }

sub is_sandbox() { return is_present('/run/blackstart-sandbox') }

sub is_present($path) { return !!lstat at($path) }

sub is_folder($path) { return is_present($path) && -d _ }

# Returns whether the path exists, and leads through no link.
sub is_real($path) { return -e at($path) && realpath(at($path)) eq at($path) }

sub has_content($path) { return !!-s at($path) }

sub matching($pattern) {
  return grep { is_present($_) } map { substr $_, length $ROOT } bsd_glob(quotemeta($ROOT) . $pattern);
}

sub names_in($path) {
  opendir my $folder, at("$path/") or die "$path: $!\n";
  my @names = sort grep { !/\A\.\.?\z/ } readdir $folder;
  return @names;
}

sub read_file($path) {
  open my $file, '<', at($path) or die "$path: $!\n";
  my $content = do { local $/ = undef; <$file> } // die "$path: $!\n";
  close $file;
  return $content;
}

# Leaves out empty lines. A missing file has none.
sub read_lines($path) {
  return grep { length } split /\n/, -f at($path) ? read_file($path) : '';
}

# An existing file keeps its owner, ACL and attributes.
sub write_file($path, $content, $mode = undef) {
  make_folder(dirname($path));
  open my $file, '>', at($path) or die "$path: $!\n";
  chmod $mode, $file if defined $mode;
  print {$file} $content;
  close $file or die "$path: $!\n";
}

sub write_lines($path, $lines, $mode = undef) {
  write_file($path, join('', map { "$_\n" } @$lines), $mode);
}

sub make_folder($path, $mode = 0755) {
  File::Path::make_path(at($path), { mode => $mode });
}

sub move($from, $to) {
  make_folder(dirname($to));
  rename at($from), at($to) or die "$to: $!\n";
}

sub remove(@paths) {
  File::Path::remove_tree(map { at($_) } @paths) if @paths;
}

1;
