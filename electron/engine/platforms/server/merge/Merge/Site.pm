# Points the server at the other servers of its site. Blackstart decides the changes, because only it knows those.
package Merge::Site;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use List::Util qw(any uniq);
use Merge::Deviations qw(declare);
use Merge::Files qw(at is_booted is_real read_file read_lines write_file write_lines);
use Merge::Programs qw(run try_run);
use Merge::Record qw($STATE answer keep_copy list_some set_aside);

my @IN_HOME   = qw(.ssh/authorized_keys .ssh/authorized_keys2 .ssh/config .ssh/known_hosts .pgpass);
my $MAX_BYTES = 262_144;
my $WRITTEN   = "$STATE/login-files";
my $RESOLVER  = '/etc/resolv.conf';
my $RESOLVED  = '/etc/systemd/resolved.conf.d/site.conf';

# A link from a backup must not lead to another file.
sub find_login_files() {
  my @homes = uniq map { (split /:/)[5] // () } read_lines('/etc/passwd');
  my @paths = '/etc/ssh/ssh_known_hosts';
  for my $home (@homes) {
    push @paths, map { "$home/$_" } @IN_HOME;
  }
  return grep { is_real($_) && -f at($_) && -s _ <= $MAX_BYTES } @paths;
}

# Answers HEX PATH. A retry leaves out what has been adapted, because one server may have another's old address.
sub list_login_files() {
  my %is_written = map { $_ => 1 } read_lines($WRITTEN);
  answer(file => grep { !$is_written{$_} } map { unpack('H*', read_file($_)) . " $_" } find_login_files());
}

# The input has a line HEX PATH for each file.
sub replace_login_files() {
  my %is_listed = map { $_ => 1 } find_login_files();
  my @paths;
  for my $line (map { s/\n\z//r } readline \*STDIN) {
    my ($content, $path) = split / /, $line, 2;
    die "$path is no login file.\n" unless $is_listed{$path};
    write_lines($WRITTEN, [read_lines($WRITTEN), $line], 0600);
    keep_copy($path);
    write_file($path, pack 'H*', $content);
    push @paths, $path;
  }
  declare(adapted => @paths);
  answer(note => 'The new addresses and host keys are in ' . list_some(@paths) . '.');
}

# Postfix reads only the compiled form of a table. Each argument is TYPE:SOURCE.
sub compile_tables(@tables) {
  for my $table (@tables) {
    my ($type, $source) = split /:/, $table, 2;
    my $compiled = $type =~ /^(?:hash|btree)$/ ? "$source.db" : "$source.$type";
    declare(adapted => $compiled);
    if (try_run('postmap', $table)) { answer(note => "The new addresses are in $compiled.") }
    else                            { answer(todo => "Compile the table with the new addresses: postmap $table") }
  }
}

# The arguments are the DNS servers, then "search" and its domains.
sub use_resolver(@words) {
  my ($servers, $domains) = map { [split] } split /(?:^| )search(?: |$)/, "@words", 2;
  $domains //= [];
  if (any { /^nameserver 127\.0\.0\.53/ } read_lines($RESOLVER)) {
    write_lines($RESOLVED, ['[Resolve]', "DNS=@$servers", "Domains=@$domains ~."]);
    run(qw(systemctl try-restart systemd-resolved.service)) if is_booted();
  } else {
    write_resolver_file($servers, $domains);
  }
  answer(note => "This server resolves names through @$servers.");
}

sub write_resolver_file($servers, $domains) {
  my $is_managed = -l at($RESOLVER) || any { /^#.*(?:generated|dhc)/i } read_lines($RESOLVER);
  if    (-l at($RESOLVER)) { set_aside($RESOLVER) }
  elsif (-f _)             { keep_copy($RESOLVER) }
  write_lines($RESOLVER, [(map { "nameserver $_" } @$servers), @$domains ? "search @$domains" : ()]);
  answer(todo => "Enter the DNS server @$servers in the network settings, which may rewrite $RESOLVER") if $is_managed;
}

1;
