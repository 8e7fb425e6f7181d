# Decides which of production's packages the target gets. No side effects.
package Merge::PackagePlan;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Exporter 'import';
use List::Util qw(any first none uniq);
use Merge::Dpkg qw(compare_versions provider_finder);

our @EXPORT_OK = qw(plan_packages plan_first by_id ids_of);

my $LOGIN_PACKAGE = qr/^(?:apt|openssh-server|sudo|sudo-rs|systemd|systemd-sysv)$/;

# Takes the installed packages of both sides, the pattern for a server's own, and the ids of those own ones that may
# be updated. It returns these lists:
#   copied    production's packages that are added, or replace another version
#   replaced  the target's versions of those
#   removed   the target's packages that conflict with production's, and those that need them
#   skipped   production's packages that conflict with one that the target cannot do without
#   broken    the packages whose dependencies cannot be satisfied offline
sub plan_packages($production, $target, $own, @own_updates) {
  my %present    = by_id(@$target);
  my %is_updated = map { $_ => 1 } grep { $present{$_} } @own_updates;

  my @wanted   = grep { $_->{name} !~ $own || $is_updated{ $_->{id} } } @$production;
  my @selected = without_conflicts([select_versions(\@wanted, $target)], \@wanted, $target, $own);
  my %selected = by_id(@selected);
  my @copied   = grep { ($selected{ $_->{id} } // 0) == $_ } @wanted;
  my %copied   = by_id(@copied);
  return {
    copied   => \@copied,
    replaced => [grep { $copied{ $_->{id} } } @$target],
    removed  => [grep { !$selected{ $_->{id} } } @$target],
    skipped  => [grep { !$selected{ $_->{id} } } @wanted],
    broken   => [list_broken(@selected)],
  };
}

# Returns the part of a plan's copied packages that the named ones need. It is empty if that would replace one of the
# target's packages, because others may depend on that version until the rest is installed.
sub plan_first($plan, $target, @names) {
  my %is_named = map { $_ => 1 } @names;
  my %copied   = by_id($plan->{copied}->@*);
  my %replaced = by_id($plan->{replaced}->@*);
  my @merged   = ((grep { !$copied{ $_->{id} } } @$target), $plan->{copied}->@*);
  my %needed   = by_id(with_dependencies([grep { $is_named{ $_->{name} } } $plan->{copied}->@*], \@merged));
  return if any { $needed{$_} } keys %replaced;
  return grep { $needed{ $_->{id} } } $plan->{copied}->@*;
}

# The newer version wins, unless a package that only one side has requires the older one, as libc6-dev does of libc6.
# apt refuses to upgrade a system with such a mismatch.
sub select_versions($wanted, $target) {
  my %selected = by_id(@$target);
  my @older;
  for my $one (@$wanted) {
    my $present = $selected{ $one->{id} };
    my $order   = $present ? compare_versions($one->{version}, $present->{version}) : 1;
    $selected{ $one->{id} } = $one if $order > 0;
    push @older, $order > 0 ? $present : $one if $present && $order != 0;
  }
  my $faults = list_broken(values %selected);
  for my $source (uniq map { $_->{source} } @older) {
    last if $faults == 0;
    my %tried     = (%selected, by_id(grep { $_->{source} eq $source } @older));
    my $remaining = list_broken(values %tried);
    next if $remaining >= $faults;
    %selected = %tried;
    $faults   = $remaining;
  }
  return @selected{ uniq ids_of(@$target, @$wanted) };
}

sub without_conflicts($selection, $wanted, $target, $own) {
  my @selected        = @$selection;
  my @roots           = grep { $_->{is_essential} || $_->{name} =~ /$own|$LOGIN_PACKAGE/ } @$target;
  my %is_vital        = by_id(with_dependencies(\@roots, $target));
  my %must_stay       = by_id(@roots, @$wanted);
  my %is_present      = by_id(@$target);
  my %was_unsatisfied = by_id(list_unsatisfied(@selected));

  my $list_orphans = sub(@packages) {
    return grep { !$was_unsatisfied{ $_->{id} } } list_unsatisfied(@packages);
  };
  my $is_removable = sub($one) {
    return 0 if $must_stay{ $one->{id} };
    return none { $is_vital{$_} } ids_of($list_orphans->(without($one, @selected)));
  };

  for my $pair (list_conflicts(@selected)) {
    my %is_selected = by_id(@selected);
    next if any { !$is_selected{$_} } ids_of(@$pair);
    my $loser = first { $is_removable->($_) } @$pair;
    $loser //= first { !$is_present{ $_->{id} } } @$pair;
    @selected = without($loser, @selected) if $loser;
  }
  while (my $orphan = first { $is_removable->($_) } $list_orphans->(@selected)) {
    @selected = without($orphan, @selected);
  }
  return @selected;
}

sub with_dependencies($roots, $all) {
  my $find  = provider_finder(@$all);
  my @queue = @$roots;
  my %found;
  while (my $one = shift @queue) {
    next if $found{ $one->{id} };
    $found{ $one->{id} } = $one;
    push @queue, map { ($find->(@$_))[0] // () } $one->{depends}->@*;
  }
  return values %found;
}

sub list_unsatisfied(@packages) {
  my $find = provider_finder(@packages);
  return grep { any { !$find->(@$_) } $_->{depends}->@* } @packages;
}

sub list_conflicts(@packages) {
  my $find = provider_finder(@packages);
  my @pairs;
  for my $one (@packages) {
    push @pairs, [$one, $_] for grep { $_->{name} ne $one->{name} } $find->($one->{conflicts}->@*);
  }
  return @pairs;
}

sub list_broken(@packages) {
  return uniq list_unsatisfied(@packages), map { @$_ } list_conflicts(@packages);
}

sub without($one, @packages) { return grep { $_ != $one } @packages }

sub by_id(@packages) { return map { $_->{id} => $_ } @packages }

sub ids_of(@packages) { return map { $_->{id} } @packages }

1;
