#!/usr/bin/perl
# Gives the users and groups in the ACLs below a folder the ids that they have on this host. Arguments: the processor,
# the folder, and the maps for users and for groups, such as `1500=998,1501=997`. It needs only perl-base.
use strict;
use warnings;

my ( $machine, $top, @maps ) = @ARGV;

# The numbers of lgetxattr and lsetxattr.
my %CALLS = ( x86_64 => [ 192, 189 ], aarch64 => [ 9, 6 ], riscv64 => [ 9, 6 ] );
my ( $get, $set ) = @{ $CALLS{$machine} };

# The keys are the kernel's tags for a named user and a named group.
my %ids_of_tag = ( 2 => { $maps[0] =~ /(\d+)=(\d+)/g }, 8 => { $maps[1] =~ /(\d+)=(\d+)/g } );
my $buffer     = "\0" x 65_536;

sub translate {
    my ( $path, $name ) = @_;
    my $length = syscall $get, $path, $name, $buffer, length $buffer;
    return if $length < 0 && ( $!{ENODATA} || $!{EOPNOTSUPP} );
    die "The ACL of $path cannot be read: $!\n" if $length < 0;
    my $old = substr $buffer, 0, $length;
    my ( $version, @packed ) = unpack 'a4 (a8)*', $old;
    my @entries = map { [ unpack 'vvV' ] } @packed;
    $_->[2] = $ids_of_tag{ $_->[0] }{ $_->[2] } // $_->[2] for @entries;
    my $new = join q{}, $version, map { pack 'vvV', @{$_} } sort { $a->[0] <=> $b->[0] || $a->[2] <=> $b->[2] } @entries;
    return if $new eq $old;
    syscall( $set, $path, $name, $new, length $new, 0 ) == 0 or die "The ACL of $path cannot be set: $!\n";
    return;
}

my @open = ($top);
while ( defined( my $path = pop @open ) ) {
    next if -l $path;
    my $is_folder = -d _;
    translate( $path, 'system.posix_acl_access' );
    next if !$is_folder;
    translate( $path, 'system.posix_acl_default' );
    opendir my $folder, $path or die "opendir: $!\n";
    push @open, map { "$path/$_" } grep { $_ ne q{.} && $_ ne q{..} } readdir $folder;
}
