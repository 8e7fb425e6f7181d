#!/usr/bin/perl
# Gives the users and groups in the ACLs below a folder the ids that they have on this host. Arguments: the processor,
# the folder, and the maps for users and for groups, such as `1500=998,1501=997`. It needs only perl-base.
# A further argument has ranges in the form of uid_map. The ids are then first shifted by those, and owners change too.
# An id outside of them stays, so that can be repeated after an interruption.
use strict;
use warnings;
use POSIX ();

my ( $machine, $top, $users, $groups, $shifts ) = @ARGV;
my @ranges = map { [split] } split /\n/, $shifts // q{};

# The numbers of lgetxattr and lsetxattr.
my %CALLS = ( x86_64 => [ 192, 189 ], aarch64 => [ 9, 6 ], riscv64 => [ 9, 6 ] );
my ( $get, $set ) = @{ $CALLS{$machine} };

# The keys are the kernel's tags for a named user and a named group.
my %ids_of_tag = ( 2 => { $users =~ /(\d+)=(\d+)/g }, 8 => { $groups =~ /(\d+)=(\d+)/g } );
my $buffer     = "\0" x 65_536;

sub new_id {
    my ( $tag, $id ) = @_;
    my $ids = $ids_of_tag{$tag} or return $id;
    return $ids->{$id} // $id if !@ranges;
    my ($range) = grep { $id >= $_->[0] && $id < $_->[0] + $_->[2] } @ranges or return $id;
    my $shifted = $id - $range->[0] + $range->[1];
    return $ids->{$shifted} // $shifted;
}

sub translate_owner {
    my ( $path, $mode, $uid, $gid ) = @_;
    my @owner = ( new_id( 2, $uid ), new_id( 8, $gid ) );
    return if "@owner" eq "$uid $gid";
    POSIX::lchown( @owner, $path ) or die "The owner of $path cannot be set: $!\n";

    # A new owner clears setuid and setgid.
    chmod $mode & oct 7777, $path or die "chmod: $!\n" if $mode & oct 6000;
    return;
}

sub translate {
    my ( $path, $name ) = @_;
    my $length = syscall $get, $path, $name, $buffer, length $buffer;
    return if $length < 0 && ( $!{ENODATA} || $!{EOPNOTSUPP} );
    die "The ACL of $path cannot be read: $!\n" if $length < 0;
    my $old = substr $buffer, 0, $length;
    my ( $version, @packed ) = unpack 'a4 (a8)*', $old;
    my @entries = map { [ unpack 'vvV' ] } @packed;
    $_->[2] = new_id( $_->[0], $_->[2] ) for @entries;
    my $new = join q{}, $version, map { pack 'vvV', @{$_} } sort { $a->[0] <=> $b->[0] || $a->[2] <=> $b->[2] } @entries;
    return if $new eq $old;
    syscall( $set, $path, $name, $new, length $new, 0 ) == 0 or die "The ACL of $path cannot be set: $!\n";
    return;
}

my @open = ($top);
while ( defined( my $path = pop @open ) ) {
    my ( $mode, $uid, $gid ) = ( lstat $path )[ 2, 4, 5 ] or die "lstat: $!\n";
    my ( $is_link, $is_folder ) = ( -l _, -d _ );
    translate_owner( $path, $mode, $uid, $gid ) if @ranges;
    next if $is_link;
    translate( $path, 'system.posix_acl_access' );
    next if !$is_folder;
    translate( $path, 'system.posix_acl_default' );
    opendir my $folder, $path or die "opendir: $!\n";
    push @open, map { "$path/$_" } grep { $_ ne q{.} && $_ ne q{..} } readdir $folder;
}
