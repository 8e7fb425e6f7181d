#!/usr/bin/perl
# Runs a database client for each session on stdin, and puts the dump's rows in place of their placeholders. The
# sessions of a phase run side by side. It needs only perl-base.
# Arguments: the dump, the mark of a placeholder, the most sessions at a time, and the client's command.
# Each session follows the line `PHASE LENGTH`. The last line is `end`, and nothing runs without it.
use strict;
use warnings;

my ( $path, $mark, $jobs, @client ) = @ARGV;

my $BLOCK_BYTES  = 1024 * 1024;
my $REPORT_BYTES = 16 * $BLOCK_BYTES;

sub read_phases {
    my @phases;
    binmode STDIN;
    while ( defined( my $header = readline STDIN ) ) {
        return @phases if $header eq "end\n";
        my ( $phase, $length ) = split q{ }, $header;
        last if read( STDIN, my $text, $length ) != $length;
        push @{ $phases[$phase] }, $text;
    }
    die "The list of sessions is incomplete.\n";
}

# The sessions are forked, so a shared handle would also share its offset.
sub read_block {
    my ( $start, $length ) = @_;
    open my $dump, '<:raw', $path or die "The dump cannot be opened: $!\n";
    my $block;
    my $count = sysseek( $dump, $start, 0 ) && sysread $dump, $block, $length < $BLOCK_BYTES ? $length : $BLOCK_BYTES;
    close $dump;
    return $count ? $block : die "The dump cannot be read to its end.\n";
}

# Returns false if the client has stopped reading.
sub send_rows {
    my ( $input, $start, $length ) = @_;
    my $unreported = 0;
    while ( $length > 0 ) {
        my $block = read_block( $start, $length );
        print {$input} $block or return 0;
        $start      += length $block;
        $length     -= length $block;
        $unreported += length $block;
        next if $unreported < $REPORT_BYTES && $length > 0;
        syswrite STDOUT, "\n$mark $unreported\n";
        $unreported = 0;
    }
    return 1;
}

sub send_session {
    my ( $input, $text ) = @_;
    for my $piece ( split /(\Q$mark\E_\d+_\d+_\d+)/, $text ) {
        my @range = $piece =~ /\A\Q$mark\E_(\d+)_(\d+)_/;
        return 0 if !( @range ? send_rows( $input, @range ) : print {$input} $piece );
    }
    return 1;
}

# A process that was killed or could not be awaited has no exit status.
sub failure_status {
    my ($wait_status) = @_;
    return $wait_status >= 256 ? $wait_status >> 8 : 1;
}

# Returns the client's exit status. A client that ends before its input has failed.
sub run_session {
    my ($text) = @_;
    open my $input, '|-:raw', @client or die "The client cannot be started: $!\n";
    local $SIG{PIPE} = 'IGNORE';
    my $is_sent = send_session( $input, $text );
    my $has_ended_well = close $input;
    return 0 if $is_sent && $has_ended_well;
    return failure_status($?);
}

# After a failure, the other clients only get the end of their input.
sub run_phase {
    my @waiting = @_;
    my ( %running, $status );
    while ( %running || @waiting ) {
        if ( @waiting && keys %running < $jobs ) {
            my $text = shift @waiting;
            my $pid  = fork // die "A session cannot be started: $!\n";
            exit run_session($text) if $pid == 0;
            $running{$pid} = 1;
            next;
        }
        delete $running{ wait() };
        next if $? == 0 || $status;
        $status  = failure_status($?);
        @waiting = ();
        kill 'TERM', keys %running;
    }
    return $status;
}

for my $phase ( read_phases() ) {
    my $status = run_phase( @{$phase} );
    exit $status if $status;
}
