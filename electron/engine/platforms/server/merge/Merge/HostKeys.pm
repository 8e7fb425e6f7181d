# Gives the target production's SSH host keys, so that its clients keep trusting it.
package Merge::HostKeys;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Merge::Files qw(is_booted matching move remove);
use Merge::Programs qw(uninterrupted);
use Merge::Record qw(set_aside);
use Merge::Sshd qw(restart_sshd);
use Merge::Stage qw(stage_input);

my $STAGE = '/etc/ssh/keys.blackstart-stage';
my $KEYS  = '/etc/ssh/ssh_host_*';

# A client would prefer a key of the target's to another type of production's, so none of the target's stays.
sub install() {
  stage_input($STAGE);
  my @staged = matching("$STAGE/root$KEYS") or die "The input has no host key.\n";
  uninterrupted 'Replacing the host keys' => sub {
    set_aside($_) for matching($KEYS);
    move($_, substr $_, length "$STAGE/root") for @staged;
    remove($STAGE);
    restart_sshd() if is_booted();
  };
}

1;
