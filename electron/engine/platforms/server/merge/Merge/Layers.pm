# Receives the layers of the packages as files, so that the complete ones outlast an interruption.
package Merge::Layers;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Exporter 'import';
use POSIX ();
use Merge::Files qw(at is_folder make_folder remove);
use Merge::Programs qw(try_output_of);
use Merge::Stage qw(stage_input);

our @EXPORT_OK = qw(list_received receive_layers stage_layers);

# Each file is named after its SHA-256.
my $LAYERS      = '/usr/layers.blackstart-stage';
my $BLOCK_BYTES = 1024 * 1024;

# Returns the digests of the intact layers. A file may be incomplete, or damaged by a crash of the target.
sub list_received() {
  return unless is_folder($LAYERS);
  my @sums = try_output_of('find', at($LAYERS), qw(-type f -exec sha256sum {} +));
  return map { m{\A([\da-f]{64}) .*/\1\z} } @sums;
}

# The input has the line "DIGEST SIZE" for each layer, followed by its bytes. A size of 0 stands for a received one.
sub receive_layers() {
  make_folder($LAYERS, 0700);
  binmode STDIN, ':unix';
  my @digests;
  while (defined(my $header = readline STDIN)) {
    my ($digest, $size) = $header =~ /\A([\da-f]{64}) +(\d+)\n\z/ or die "The packages' input is malformed.\n";
    push @digests, $digest;
    next if $size == 0;
    open my $file, '>:unix', at("$LAYERS/$digest") or die "$LAYERS: $!\n";
    copy_bytes(\*STDIN, $file, $size);
    close $file or die "$LAYERS: $!\n";
  }
  return @digests;
}

sub stage_layers($stage, @digests) {
  my $child = open(STDIN, '-|') // die "$LAYERS: $!\n";
  if ($child == 0) {
    my $has_succeeded = eval { print_layers(@digests); 1 };
    print STDERR $@;
    POSIX::_exit($has_succeeded ? 0 : 1);
  }
  my $has_succeeded = eval {
    stage_input($stage);
    close STDIN or die "The packages could not be read. Retry.\n";
  };
  return remove($LAYERS) if $has_succeeded;
  my $error = $@;
  remove($stage);
  die $error;
}

# Removes each layer after it is read, so that the disk never holds the software twice.
sub print_layers(@digests) {
  for my $path (map { at("$LAYERS/$_") } @digests) {
    open my $file, '<:unix', $path or die "$path: $!\n";
    copy_bytes($file, \*STDOUT, -s $file);
    close $file;
    unlink $path;
  }
  # tar refuses an empty input.
  syswrite STDOUT, "\0" x 1024;
}

sub copy_bytes($from, $to, $size) {
  while ($size > 0) {
    my $count = sysread($from, my $block, $size < $BLOCK_BYTES ? $size : $BLOCK_BYTES) // die "Reading a package: $!\n";
    die "A package is incomplete. Retry.\n" if $count == 0;
    $size -= $count;
    while (length $block) {
      my $written = syswrite($to, $block) // die "Writing a package: $!\n";
      substr $block, 0, $written, '';
    }
  }
}

1;
