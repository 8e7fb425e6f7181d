#!/usr/bin/perl
# Prints the outline of the dump on stdin, as core/held-rows.ts describes it. Only literal values are left out, so the
# laptop still inspects every statement. Of an archive, it prints the start. It needs only perl-base.
# Arguments: the kind of server, the mark of a placeholder, the most bytes to print of SQL and of an archive, and the
# tables of the database `mysql` whose rows the laptop reads.
use strict;
use warnings;

my ( $kind, $mark, $limit, $archive_limit, @account_tables ) = @ARGV;
my %has_accounts = map { ( "`$_`" => 1 ) } @account_tables;

my $BLOCK_BYTES  = 1024 * 1024;
my $RECORD_BYTES = 256 * $BLOCK_BYTES;
my $NAME         = qr/`[^`\n]+`/;
my $INSERT       = qr/^INSERT INTO ($NAME)(?: \((?:$NAME,? ?)+\))? VALUES\s\(/m;

# The unread bytes, and their offset in the dump.
my $buffer  = q{};
my $offset  = 0;
my $printed = 0;

# The size doubles, so that a long record is not searched again for each block.
sub fill {
    die "the dump has a line or a statement of more than 256 MB\n" if length $buffer > $RECORD_BYTES;
    my $count = sysread STDIN, $buffer, $BLOCK_BYTES + length $buffer, length $buffer;
    return $count // die "the dump cannot be read: $!\n";
}

sub take {
    my ($length) = @_;
    $offset += $length;
    return substr $buffer, 0, $length, q{};
}

# Returns the bytes up to and with the next end, or all that remain.
sub take_record {
    my ($end) = @_;
    my $found = index $buffer, $end;
    $found = index $buffer, $end while $found < 0 && fill();
    return take( $found < 0 ? length $buffer : $found + length $end );
}

sub keep {
    my ($text) = @_;
    $printed += length $text;
    die "the dump has too many statements that must be inspected\n" if $printed > $limit;
    die "the dump contains the mark of a placeholder\n"             if index( $text, $mark ) >= 0;
    print $text;
    return;
}

sub hold {
    my ( $start, $end, $rows ) = @_;
    print join '_', $mark, $start, $end - $start, $rows;
    return;
}

# Two archives in one file would load without an error, although pg_restore reads only the first.
sub outline_archive {
    take( length 'PGDMP' );
    keep('PGDMP');
    do {
        die "the file may contain two dumps\n" if index( $buffer, "PGDMP\x01" ) >= 0;
        my $part = take( length $buffer > 5 ? length($buffer) - 5 : 0 );
        keep( substr $part, 0, $archive_limit - $printed );
    } while ( fill() );
    keep( substr $buffer, 0, $archive_limit - $printed );
    return;
}

# psql passes these lines to the server as data, up to the one that starts with the end marker.
sub hold_copy_rows {
    my ( $start, $rows, $is_last ) = ( $offset, 0, 0 );
    while ( !$is_last ) {
        my $end = index "\n$buffer", "\n\\.";
        my $lines = take( $end >= 0 ? $end : rindex( $buffer, "\n" ) + 1 );
        die "a value in the dump has an escaped line break\n" if $lines =~ /\\\n/ && $lines =~ /(?<!\\)(?:\\\\)*\\\n/;
        $rows += $lines =~ tr/\n//;
        $is_last = $end >= 0 || !fill();
    }
    return if $rows == 0;
    hold( $start, $offset - 1, $rows );
    keep("\n");
    return;
}

sub outline_postgres {
    while ( length( my $line = take_record("\n") ) ) {
        keep($line);
        hold_copy_rows() if $line =~ /\ACOPY .* FROM stdin;\n\z/;
    }
    return;
}

# Returns the number of rows, or 0 unless the values are literals. The text lacks its first and last parenthesis.
sub count_tuples {
    my ($values) = @_;
    $values =~ s/\\./\\/gs;
    $values =~ s/'[^']*'/0/g;
    my $separators = $values =~ s/\),\n?\(/,/g;
    return 0 if $values =~ tr/0-9A-Fa-fNULxinry_ ,.+-//c || index( $values, '--' ) >= 0;
    return $separators + 1;
}

# Consecutive statements for one table share a placeholder.
sub outline_mysql {
    my ( $held, $is_system ) = ( undef, 0 );
    my $release = sub {
        return if !$held;
        hold( @{$held}{qw(start end rows)} );
        keep(");\n");
        undef $held;
    };
    while ( length( my $statement = take_record(";\n") ) ) {
        my ( $table, $first, $values ) = $statement =~ $INSERT ? ( $1, $-[0], $+[0] ) : ();
        my $is_wanted = defined $table && !( $is_system && $has_accounts{$table} );
        my $rows      = $is_wanted && substr( $statement, -3 ) eq ");\n" && count_tuples( substr $statement, $values, -3 );
        my $head      = $rows ? substr $statement, 0, $values : $statement;
        if ( !$rows || !$held || $held->{insert} ne $head ) {
            $release->();
            keep($head);
            $is_system = $1 eq '`mysql`' if $head =~ /^USE ($NAME);$/m;
            next                         if !$rows;
            $held = { insert => substr( $head, $first ), start => $offset - length($statement) + $values };
        }
        $held->{end} = $offset - 3;
        $held->{rows} += $rows;
    }
    $release->();
    return;
}

binmode STDOUT;
fill();
if    ( index( $buffer, 'PGDMP' ) == 0 ) { outline_archive() }
elsif ( index( $buffer, "\0" ) >= 0 )    { die "the dump is neither SQL nor a custom archive of pg_dump\n" }
elsif ( $kind eq 'mysql' )               { outline_mysql() }
else                                     { outline_postgres() }
close STDOUT or die "the outline cannot be written: $!\n";
