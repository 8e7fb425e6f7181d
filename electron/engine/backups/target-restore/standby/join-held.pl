#!/usr/bin/perl
# Completes a folder that has only the changed paths, with hard links to a standby's files. Arguments: the plan, and the
# folder. The plan's first line is the held folder. Then come `touched PATH` for each folder that was created anew, and
# `gone PATH` for each held path that is outdated. It needs only perl-base.
use strict;
use warnings;

my ( $plan, $top ) = @ARGV;
open my $input, '<', $plan or die "$plan: $!\n";
chomp( my ( $held, @lines ) = <$input> );
close $input;
my @touched = map { /\Atouched (.*)/s } @lines;
my %is_gone = map { /\Agone (.*)/s ? ( $1 => 1 ) : () } @lines;

# A rename keeps a folder's ACL, whereas a copy would inherit one. Hard links are impossible on another file system.
my $links = "$plan.links";
system( 'sh', '-c', 'rm -rf "$1"; cp -al "$0" "$1" 2> /dev/null || { rm -rf "$1"; cp -a "$0" "$1"; }', $held, $links ) == 0
  or die "The held files cannot be copied.\n";
if ( !@touched ) {
    system 'mkdir', '-p', '--', $top;
    rename $links, $top or die "rename: $!\n";
}

for my $folder (@touched) {
    my @times = ( lstat "$top/$folder" )[ 8, 9 ];
    die "A changed folder was not restored.\n" if !-d _;
    opendir my $entries, "$links/$folder" or die "opendir: $!\n";
    for my $name ( grep { $_ ne q{.} && $_ ne q{..} } readdir $entries ) {
        my $path = $folder eq q{} ? $name : "$folder/$name";
        next if $is_gone{$path} || lstat "$top/$path";
        rename "$links/$path", "$top/$path" or die "rename: $!\n";
    }
    utime @times, "$top/$folder" or die "utime: $!\n";
}
exit system 'rm', '-rf', '--', $links;
