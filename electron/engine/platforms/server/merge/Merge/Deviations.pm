# Records where the target differs from production on purpose. The comparison reports every other difference.
package Merge::Deviations;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Exporter 'import';
use List::Util qw(uniq);
use Merge::Files qw(read_lines write_lines);
use Merge::Record qw($STATE answer);

our @EXPORT_OK = qw(declare withdraw);

my $RECORD = "$STATE/deviations";

# The reasons are those of deviations.ts, and take paths or the ids of packages.
sub declare($reason, @names) {
  write_lines($RECORD, [uniq read_lines($RECORD), map { "$reason $_" } grep { !/\n/ } @names]);
}

sub withdraw(@reasons) {
  my %is_withdrawn = map { $_ => 1 } @reasons;
  write_lines($RECORD, [grep { !$is_withdrawn{s/ .*//sr} } read_lines($RECORD)]);
}

sub list() { answer(deviation => read_lines($RECORD)) }

1;
