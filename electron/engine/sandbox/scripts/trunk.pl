#!/usr/bin/perl
# Joins the bridge between throwaway hosts to one on another machine. It prints `+`, and then copies Ethernet frames in
# both directions until stdin ends. Each has its length before it. Argument: a new name. It needs only perl-base.
use strict;
use warnings;

my ( $AF_PACKET, $SOCK_RAW, $SOL_PACKET, $PACKET_VNET_HDR ) = ( 17, 3, 263, 15 );
my $ALL_PROTOCOLS = unpack 'S', pack 'n', 3;
my ($name)        = @ARGV;

# The caller cannot tell stderr from the data.
open STDERR, '>', '/dev/null' or exit 1;
local $ENV{PATH} = "$ENV{PATH}:/usr/sbin:/sbin";
system( 'ip', 'link', 'add', "$name-in", qw(master switch up type veth peer name), $name ) == 0 or exit 1;
system( 'ip', 'link', 'set', $name, qw(arp off up) ) == 0                                        or exit 1;
open my $link, '-|', 'ip', '-o', 'link', 'show', $name or exit 1;
my ($index) = <$link> =~ /\A(\d+)/;
close $link;

# That header carries the checksums and segments that the sender has left to the hardware.
socket my $port, $AF_PACKET, $SOCK_RAW, 0 or exit 1;
setsockopt $port, $SOL_PACKET, $PACKET_VNET_HDR, 1 or exit 1;
bind $port, pack 'S S i x12', $AF_PACKET, $ALL_PROTOCOLS, $index or exit 1;
local $| = 1;
print q{+};

my $sender = fork // exit 1;
if ( $sender == 0 ) {
    while (1) {
        defined recv $port, my $frame, 600_000, 0 or next;
        print pack 'N/a*', $frame or exit;
    }
}
while ( read( STDIN, my $length, 4 ) == 4 ) {
    read STDIN, my $frame, unpack 'N', $length;
    send $port, $frame, 0;
}
kill 'TERM', $sender;
