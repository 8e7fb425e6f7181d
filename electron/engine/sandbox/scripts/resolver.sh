#!/bin/sh
# Answers DNS queries on the address $0 from /etc/hosts, which containers do not see. Any other name fails as it does
# without a network.
# shellcheck disable=SC2016 # The variables are Perl's.
exec setsid perl -MSocket=:all -e '
  open my $hosts, "<", "/etc/hosts" or die $!;
  my %addresses;
  for (<$hosts>) {
    my ($address, @names) = split;
    my ($type, $family) = $address =~ /:/ ? (28, AF_INET6) : (1, AF_INET);
    $addresses{$_}{$type} //= inet_pton($family, $address) for @names;
  }
  socket my $socket, AF_INET, SOCK_DGRAM, 0 or die $!;
  bind $socket, pack_sockaddr_in(53, inet_aton($ARGV[0])) or die $!;
  exit if fork;
  while (1) {
    my $client = recv $socket, my $query, 512, 0;
    my ($id, $question, $labels, $type) = $query =~ /^(..).{10}(([^\0]*)\0(..)..)/s or next;
    my $known = $addresses{lc join ".", unpack "(C/a)*", $labels};
    my $address = $known && $known->{unpack "n", $type};
    my $header = pack "a2 n5", $id, $known ? 0x8180 : 0x8182, 1, $address ? 1 : 0, 0, 0;
    my $answer = $address ? pack("n a2 n N n/a", 0xc00c, $type, 1, 60, $address) : "";
    send $socket, $header . $question . $answer, 0, $client;
  }' "$0" </dev/null >/dev/null 2>&1
