#!/usr/bin/perl
# Sets extended attributes and ACLs. Argument: the system and the processor. Each line of stdin has a path, the key of a
# pax record and its value, all in hexadecimal. It prints y or n for each. It needs only perl-base.
use strict;
use warnings;

my %LSETXATTR = ( 'linux-x86_64' => 189, 'linux-aarch64' => 6, 'linux-riscv64' => 6 );
my $set       = $LSETXATTR{ shift @ARGV } or exit;

# The kernel's tags, without and with an id.
my %TAGS = ( user => [ 1, 2 ], group => [ 4, 8 ], mask => [16], other => [32] );

# Returns undef if the ACL names an account that this host lacks.
sub pack_acl {
    my @entries;
    for my $entry ( split /,/, shift ) {
        my ( $kind, $name, $rights ) = split /:/, $entry;
        my $id = $name =~ /^\d*$/ ? $name : $kind eq 'user' ? getpwnam $name : getgrnam $name;
        return if !defined $id;
        my $bits = oct( '0b' . $rights =~ tr/rwx-/1110/r );
        push @entries, $id eq q{} ? [ $TAGS{$kind}[0], $bits, 0xffff_ffff ] : [ $TAGS{$kind}[1], $bits, $id ];
    }
    return pack 'V (vvV)*', 2, map { @{$_} } sort { $a->[0] <=> $b->[0] || $a->[2] <=> $b->[2] } @entries;
}

sub set_attribute {
    my ( $path, $name, $value ) = @_;
    return defined $value && syscall( $set, $path, $name, $value, length $value, 0 ) == 0;
}

while ( my $line = <> ) {
    chomp $line;
    my ( $path, $key, $value ) = map { pack 'H*', $_ } split / /, $line, 3;
    my ( $kind, $name ) = $key =~ /^SCHILY[.](\w+)[.](.*)/s;
    if ( $kind eq 'acl' ) {
        print set_attribute( $path, "system.posix_acl_$name", scalar pack_acl($value) ) ? 'y' : 'n';
        next;
    }

    # Even the owner needs write access.
    my $mode = ( lstat $path )[2] & oct 7777;
    chmod $mode | oct 200, $path;
    print set_attribute( $path, $name, $value ) ? 'y' : 'n';
    chmod $mode, $path;
}
