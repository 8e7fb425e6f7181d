# Gives the target production's accounts, groups and passwords. Merging the result again changes nothing.
package Merge::Accounts;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use List::Util qw(first uniq);
use Merge::Dpkg qw(lock_dpkg);
use Merge::Files qw(at is_booted is_present is_sandbox read_file write_lines);
use Merge::OwnAccounts;
use Merge::Policy;
use Merge::Programs qw(run succeeds);
use Merge::Record qw($STATE answer requested);
use Merge::Stage qw(move_into_root stage_input);

# The fields of a line.
use constant { NAME => 0, PASSWORD => 1, ID => 2, GROUP => 3, HOME => 5, ADMINISTRATORS => 2, MEMBERS => 3 };

our @FILES     = qw(passwd group shadow gshadow);
our $MOVED_IDS = "$STATE/moved-ids";

my $STAGE        = '/settings.blackstart-stage';
my $FIRST_PERSON = 1000;
my $LAST_PERSON  = 59_999;
my $SANDBOX_IDS  = 65_536;
# No password matches a hash behind this. Unlike a plain lock, it shows that the account was usable in production.
my $LOCK = '!blackstart!';

# The input has production's files. It answers with OLD=NEW for each of production's ids that changes.
# With --new-login, the caller logs in again afterwards, so the target's own ids may change.
sub apply(@options) {
  my %has  = map { $_ => 1 } @options;
  my $lock = lock_dpkg();
  stage_input($STAGE);
  my %production = map { $_ => read_table("$STAGE/root/etc/$_") } @FILES;
  my %target     = map { $_ => read_table("/etc/$_") } @FILES;
  my $set_owners = $has{'--new-login'} && make_way(\%production, \%target);
  my %ids        = map { $_ => assign_ids($production{$_}, $target{$_}) } qw(passwd group);
  set_locks(\%production, $has{'--attack'});
  merge_group(\%production, \%target, \%ids, $_)   for rows_of($production{group});
  merge_account(\%production, \%target, \%ids, $_) for rows_of($production{passwd});
  write_table(\%target, $_) for @FILES;
  move_into_root($STAGE, '/', $set_owners);
  succeeds(qw(nscd --invalidate=passwd --invalidate=group)) if is_booted();
  answer(note => "Warning: $_") for requested('account-warnings');
  my @moved = report_ids('account', $production{passwd}, $ids{passwd});
  push @moved, report_ids('group', $production{group}, $ids{group});
  write_lines($MOVED_IDS, [uniq @moved]);
}

sub unlock_passwords() {
  run('sed', '-i', "s/:$LOCK/:/", at('/etc/shadow'), at('/etc/passwd'));
}

# Like the C library, it ignores indentation and uses the first line of a name.
sub read_table($path) {
  my $table  = { names => [], rows => {} };
  my $number = 0;
  for my $line (map { s/^\s+//ar } split /\n/, read_file($path)) {
    $number += 1;
    next if $line =~ /^(?:#|$)/;
    my @fields   = split /:/, $line, -1;
    my $is_valid = $line =~ /^[^:+-][^:]*:/ && ($path =~ /shadow$/ || ($fields[ID] // '') =~ /^ *\d+$/);
    if ($is_valid && !row($table, $fields[NAME])) {
      put($table, @fields);
    } else {
      answer(note => "Warning: Line $number of the target's $path is invalid, and only kept in /var/lib/blackstart-kept.");
    }
  }
  return $table;
}

sub row($table, $name) { return $table->{rows}{$name} }

sub rows_of($table) { return map { row($table, $_) } $table->{names}->@* }

sub id_of($row) { return int $row->[ID] }

sub put($table, @fields) {
  push $table->{names}->@*, $fields[NAME] unless row($table, $fields[NAME]);
  $table->{rows}{ $fields[NAME] } = \@fields;
}

sub write_table($tables, $file) {
  my $path      = "$STAGE/root/etc/$file";
  my $is_secret = $file =~ /shadow$/;
  my $readers   = row($tables->{group}, 'shadow');
  write_lines($path, [map { join ':', @$_ } rows_of($tables->{$file})], $is_secret ? 0640 : 0644);
  chown 0, id_of($readers), at($path) if $is_secret && $readers;
}

# Gives the target's personal accounts and groups the ids that leave production its own. Those of the system stay,
# because its daemons run with them. Returns the function that changes the files.
sub make_way($production, $target) {
  my $users  = assign_own_ids($production->{passwd}, $target->{passwd});
  my $groups = assign_own_ids($production->{group}, $target->{group});
  return unless %$users || %$groups;
  my @accounts   = grep { $users->{ id_of($_) } || $groups->{ $_->[GROUP] } } rows_of($target->{passwd});
  my @homes      = grep { is_present($_) } map { $_->[HOME] // () } @accounts;
  my $set_owners = Merge::OwnAccounts::plan_new_owners($users, $groups, @homes) or return;
  $_->[ID] = $groups->{ id_of($_) } // $_->[ID] for rows_of($target->{group});
  for my $row (@accounts) {
    $row->[ID]    = $users->{ id_of($row) }    // $row->[ID];
    $row->[GROUP] = $groups->{ $row->[GROUP] } // $row->[GROUP];
    answer(note => "The target's account $row->[NAME] is now $row->[ID]:$row->[GROUP], and must log in again.");
  }
  return $set_owners;
}

sub is_personal($row) { return $row && id_of($row) >= $FIRST_PERSON && id_of($row) <= $LAST_PERSON }

sub assign_own_ids($production, $target) {
  my %is_wanted   = map { id_of($_) => 1 } rows_of($production);
  my %is_reserved = map { id_of($_) => 1 } rows_of($target), rows_of($production);
  my %ids;
  for my $own (grep { is_personal($_) } rows_of($target)) {
    my $old      = id_of($own);
    my $namesake = row($production, $own->[NAME]);
    if (is_personal($namesake)) {
      $ids{$old} //= id_of($namesake) if id_of($namesake) != $old;
    } elsif ($is_wanted{$old}) {
      $ids{$old} //= reserve_id($old, \%is_reserved);
    }
  }
  return \%ids;
}

# A name that the target has keeps its id there. Any other keeps production's id, unless that is taken.
sub assign_ids($production, $target) {
  my %is_used     = map { id_of($_) => 1 } rows_of($target);
  my %is_reserved = map { id_of($_) => 1 } rows_of($target), rows_of($production);
  my %ids;
  for my $wanted (rows_of($production)) {
    my $present = row($target, $wanted->[NAME]) or next;
    $ids{ id_of($wanted) } //= id_of($present);
  }
  for my $old (map { id_of($_) } rows_of($production)) {
    my $is_unavailable = $is_used{$old} || ($old >= $SANDBOX_IDS && is_sandbox());
    $ids{$old} //= $is_unavailable ? reserve_id($old, \%is_reserved) : $old;
  }
  return \%ids;
}

sub reserve_id($old, $is_reserved) {
  my @system_ids = $old < $FIRST_PERSON ? reverse 100 .. $FIRST_PERSON - 1 : ();
  my $id         = first { !$is_reserved->{$_} } @system_ids, $FIRST_PERSON .. $LAST_PERSON;
  $is_reserved->{$id} = 1;
  return $id;
}

sub set_locks($production, $is_locked) {
  my @unshadowed = grep { $_->[PASSWORD] ne 'x' } rows_of($production->{passwd});
  for my $row (rows_of($production->{shadow}), @unshadowed) {
    $row->[PASSWORD] =~ s/$LOCK//;
    $row->[PASSWORD] =~ s/^(?![!*])/$LOCK/ if $is_locked;
  }
}

sub merge_group($production, $target, $ids, $wanted) {
  my $name    = $wanted->[NAME];
  my $present = row($target->{group}, $name) // [];
  my $secret  = row($production->{gshadow}, $name) // [];
  my $members = join ',', uniq map { ($_->[MEMBERS] // '') =~ /[^,]+/g } $wanted, $present;
  put($target->{group}, $name, 'x', $present->[ID] // $ids->{group}{ id_of($wanted) }, $members);
  put($target->{gshadow}, $name, $secret->[PASSWORD] // '!', $secret->[ADMINISTRATORS] // '', $members);
}

# The operator's login keeps its home, its shell and its expiry.
sub merge_account($production, $target, $ids, $wanted) {
  my $name       = $wanted->[NAME];
  my $secret     = row($production->{shadow}, $name);
  my $own_secret = row($target->{shadow}, $name);
  if ($name eq Merge::Policy::current_account() && $own_secret) {
    # The provider's console stays usable if production has no password for this account.
    $own_secret->[PASSWORD] = $secret->[PASSWORD] if $secret && $secret->[PASSWORD] =~ /^\$/;
    return;
  }
  my $present = row($target->{passwd}, $name) // [];
  my @fields  = @$wanted;
  $fields[ID]    = $present->[ID] // $ids->{passwd}{ id_of($wanted) };
  $fields[GROUP] = $ids->{group}{ int $fields[GROUP] } // $fields[GROUP];
  put($target->{passwd}, @fields);
  put($target->{shadow}, @$secret) if $secret;
}

# Returns the old ids.
sub report_ids($kind, $production, $ids) {
  my @moved = grep { $ids->{ id_of($_) } != id_of($_) } rows_of($production);
  for my $row (@moved) {
    my $old = id_of($row);
    answer($kind => "$old=$ids->{$old}");
    answer(note  => "The $kind $row->[NAME] has the id $ids->{$old}, instead of $old.");
  }
  return map { id_of($_) } @moved;
}

1;
