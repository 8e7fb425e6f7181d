#!/usr/bin/perl
# Finds silent damage in a standby's folder. ITEM.digests has `DIGEST INODE PATH` for each file. It needs only perl-base.
# `record ITEM EARLIER` writes that list, and reads only the files that the earlier item does not have.
# `check ITEM DAY` reads the part whose turn it is, and fails if a file differs.
use strict;
use warnings;

my $PARTS = 32;
my $BATCH = 200;
my ( $verb, $item, $argument ) = @ARGV;
local $/ = "\0";

sub read_records {
    my ( $mode, @source ) = @_;
    open my $input, $mode, @source or return;
    chomp( my @records = <$input> );
    close $input or die "$source[0] failed\n";
    return @records;
}

sub digests_of {
    my @paths = @_;
    my %digests;
    while ( my @batch = splice @paths, 0, $BATCH ) {
        /\A(\S+) [ *](.*)/s and $digests{$2} = $1 for read_records( q{-|}, qw(sha256sum -z --), @batch );
    }
    return \%digests;
}

sub read_list {
    my ($of) = @_;
    return map { [ split / /, $_, 3 ] } read_records( q{<}, "$of.digests" );
}

chdir $item or die "chdir: $!\n";
if ( $verb eq 'check' ) {
    my @due     = grep { hex( substr $_->[0], 0, 2 ) % $PARTS == $argument % $PARTS } read_list($item);
    my $digests = digests_of( map { $_->[2] } @due );
    exit( ( grep { $digests->{ $_->[2] } ne $_->[0] } @due ) ? 1 : 0 );
}

my %known   = map { ( "$_->[1] $_->[2]" => $_->[0] ) } read_list($argument);
my @files   = read_records( q{-|}, qw(find . -type f -printf), '%i %p\0' );
my $digests = digests_of( map { s/\A\d+ //r } grep { !$known{$_} } @files );
open my $output, '>', "$item.digests" or die "open: $!\n";
print {$output} $known{$_} // $digests->{s/\A\d+ //r}, " $_\0" for @files;
close $output or die "close: $!\n";
