#!/usr/bin/perl
# Prints ranges of files, and then `y`. Each request on stdin has an offset, a length and a path, which end with NUL.
# With the offset `digest`, it prints a digest like core/content-digest.ts, and the length is that of a file's end.
use strict;
use warnings;
use Fcntl qw(O_NOFOLLOW O_RDONLY);

sub read_range {
    my ( $file, $offset, $length ) = @_;
    seek $file, $offset, 0 or die "seek: $!\n";
    read( $file, my $bytes, $length ) == $length or die "A file has changed.\n";
    return $bytes;
}

sub print_digest {
    my ( $file, $end ) = @_;
    my $size   = ( stat $file )[7];
    my @ranges = $size <= 2 * $end ? [ 0, $size ] : ( [ 0, $end ], [ $size - $end, $end ] );

    # The program prints to the same output, which Perl flushes before it starts.
    open my $hash, q{|-}, 'sha256sum' or die "sha256sum: $!\n";
    print {$hash} map { read_range( $file, @{$_} ) } @ranges;
    close $hash or die "sha256sum has failed.\n";
    return;
}

my @fields = split /\0/, do { local $/ = undef; readline STDIN };
while ( my ( $offset, $length, $path ) = splice @fields, 0, 3 ) {
    sysopen my $file, $path, O_RDONLY | O_NOFOLLOW or die "open: $!\n";
    if ( $offset eq 'digest' ) {
        print_digest( $file, $length );
    }
    else {
        print read_range( $file, $offset, $length );
    }
}
print 'y';
