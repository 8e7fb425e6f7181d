#!/usr/bin/perl
# Lists folders, and removes what a restore must not create: devices, pipes, sockets and the attributes
# that match a pattern. Arguments: the processor, the patterns on separate lines, and the folders. It needs only perl-base.
# Each record has two fields that end with NUL. A folder's first record is `start`, and its last is `end`.
use strict;
use warnings;

my ( $machine, $patterns, @folders ) = @ARGV;

# The numbers of llistxattr, lremovexattr and lgetxattr.
my %CALLS = ( x86_64 => [ 195, 198, 192 ], aarch64 => [ 12, 15, 9 ], riscv64 => [ 12, 15, 9 ] );

# The kernel's tags for a named user and a named group in an ACL.
my %KINDS = ( 2 => 'users', 8 => 'groups' );
my $calls = length pack( 'p', undef ) == 8 ? $CALLS{$machine} : undef;
die "The attributes of files cannot be read on $machine.\n" if !$calls;
my $refused = join '|', map { quotemeta =~ s/\\\*/.*/r } split /\n/, $patterns;
my $buffer  = "\0" x 65_536;
my %reported;

sub report_once {
    my ( $kind, $name, $path ) = @_;
    print "$kind $name\0$path\0" if !$reported{"$kind $name"}++;
    return;
}

sub report_linked_acl {
    my ( $path, $name ) = @_;
    my $acl    = "\0" x 65_536;
    my $length = syscall $calls->[2], $path, $name, $acl, length $acl;
    die "An ACL cannot be read: $!\n" if $length < 0;
    for my $entry ( unpack 'x4 (a8)*', substr $acl, 0, $length ) {
        my ( $tag, undef, $id ) = unpack 'vvV', $entry;
        report_once( 'linked', "$KINDS{$tag} $id", $path ) if $KINDS{$tag};
    }
    return;
}

sub filter_attributes {
    my ( $path, $is_linked ) = @_;
    my $length = syscall $calls->[0], $path, $buffer, length $buffer;
    for my $name ( $length > 0 ? split /\0/, substr $buffer, 0, $length : () ) {
        if ( $name !~ /\A(?:$refused)\z/s ) {
            report_once( 'kept', 'any', $path );
            next if $name !~ /\Asystem\.posix_acl_/;
            report_once( 'kept', 'acl', $path );
            report_linked_acl( $path, $name ) if $is_linked;
        }
        elsif ( syscall( $calls->[1], $path, my $copy = $name ) == 0 ) {
            report_once( 'removed', $name =~ s/\Atrusted\..*/trusted.*/sr, $path );
        }

        # A security module of the host keeps its own labels.
        elsif ( $name =~ /\A(?:trusted\.|security\.capability\z)/ ) {
            die "The attribute $name could not be removed: $!\n";
        }
    }
    return;
}

sub list_working_folder {
    my @open = (q{.});
    while ( defined( my $path = pop @open ) ) {
        my ( undef, undef, $mode, $links, $uid, $gid, undef, $size, undef, $mtime ) = lstat $path or die "lstat: $!\n";
        my $type = -l _ ? 'l' : -d _ ? 'd' : -f _ ? 'f' : 's';
        if ( $type eq 's' ) {
            unlink $path or die "unlink: $!\n";
        }
        else {
            filter_attributes( $path, $type eq 'f' && $links > 1 );
        }
        my $target = $type eq 'l' ? readlink $path : q{};
        printf "%s %u %u %o %s %s %s\0%s\0", $type, $uid, $gid, $mode & oct 7777, $size, $mtime, $path =~ s{\A\./?}{}r, $target;
        next if $type ne 'd';
        opendir my $folder, $path or die "opendir: $!\n";
        push @open, map { "$path/$_" } grep { $_ ne q{.} && $_ ne q{..} } readdir $folder;
    }
    print "end\0\0";
    return 1;
}

# A folder that cannot be listed does not affect the others.
opendir my $top, q{.} or die "opendir: $!\n";
for my $folder ( grep { !-l && -d } @folders ) {
    %reported = ();
    print "start $folder\0\0";
    chdir $folder and ( eval { list_working_folder() } or print {*STDERR} $@ );
    chdir $top or die "chdir: $!\n";
}
