import { type DiskId, diskFolder } from "./disk-protocol.ts";

// Node cannot call ioctl, and Perl is part of every Debian image. Each function returns the arguments for `perl`.

export type FileSystemAction = "check" | "shut-down" | "freeze" | "thaw";

/**
 * A shutdown of the wrong file system would take the whole machine down. The script therefore verifies the device on the
 * same descriptor that it then uses. The shutdown's flag 2 (NOLOGFLUSH) discards the journal's open transaction too.
 */
const actOnFileSystem = String.raw`
my ($folder, $action, $number, $uuid) = @ARGV;
die "refused: incomplete disk id\n" unless $number =~ /^\d{6}$/ && $uuid =~ /^[0-9a-f-]{36}$/;
open(my $dir, "<", $folder) or die "cannot open $folder: $!\n";
my $dev = (stat $dir)[0];
my $found = (($dev >> 8) & 0xfff) . ":" . (($dev & 0xff) | (($dev >> 12) & 0xffffff00));
die "refused: $folder is on device $found, not on 7:$number\n" if $found ne "7:$number";
open(my $sys, "<", "/sys/dev/block/$found/loop/backing_file") or die "refused: $found has no image: $!\n";
die "refused: the image of $found does not belong to this disk\n" if index(<$sys>, $uuid) < 0;
exit if $action eq "check";
my $request = { "shut-down" => 0x8004587D, freeze => 0xC0045877, thaw => 0xC0045878 }->{$action} or die "no action\n";
my $flags = pack("L", 2);
ioctl($dir, $request, $flags) or $action eq "thaw" && $!{EINVAL} or die "cannot $action $folder: $!\n";
`;

export function fileSystemScript(action: FileSystemAction, { number, uuid }: DiskId): string[] {
  return ["-e", actOnFileSystem, diskFolder, action, String(number), uuid];
}

/** The error of `holdDeviceScript` if another device has the number. */
export const numberTaken = "the loop device number is taken";

/**
 * Creates a loop device (LOOP_CTL_ADD, LOOP_CONFIGURE), prints a line and keeps the device open. With flag 4 (autoclear),
 * the kernel detaches the image once this process has ended and the file system is unmounted. For each input line, it prints
 * a line when the device is not mounted: only then can it be opened exclusively.
 */
const holdDevice = String.raw`
use Fcntl; $| = 1;
my ($number, $file) = @ARGV;
open(my $control, "+<", "/dev/loop-control") or die "cannot open /dev/loop-control: $!\n";
ioctl($control, 0x4C80, 0 + $number) or die $!{EEXIST} ? "${numberTaken}\n" : "cannot add a loop device: $!\n";
-e "/sys/dev/block/7:$number" or die "the loop module's parameter max_part must be 0\n";
system("mknod", "/dev/own", "b", 7, $number) == 0 or die "cannot create the device file\n";
open(my $device, "+<", "/dev/own") or die "cannot open the loop device: $!\n";
open(my $image, "+<", $file) or die "cannot open $file: $!\n";
my $config = pack("LL Q5 L4 a64 a64 a32 Q2 Q8", fileno($image), 0, (0) x 5, 0, 0, 0, 4, "", "", "", (0) x 10);
ioctl($device, 0x4C0A, $config) or die "cannot set up the loop device (Linux 5.8 or later is required): $!\n";
close $image;
print "ready\n";
while (<STDIN>) {
  my $until = time + 60;
  until (sysopen(my $alone, "/dev/own", O_RDONLY | O_EXCL)) {
    $!{EBUSY} or die "cannot open the loop device: $!\n";
    time < $until or die "the disk is still mounted elsewhere, perhaps in a container that mounts Docker's data directory\n";
    select(undef, undef, undef, 0.01);
  }
  print "unmounted\n";
}
`;

export function holdDeviceScript(number: number, file: string): string[] {
  return ["-e", holdDevice, String(number), file];
}

/**
 * Removes loop devices (LOOP_CTL_REMOVE). The kernel refuses while a device is in use, so the script waits up to 30 s.
 * Without access to the control device, none can have been created.
 */
const removeDevices = String.raw`
open(my $control, "+<", "/dev/loop-control") or exit 0;
my $until = time + 30;
for my $number (@ARGV) {
  until (ioctl($control, 0x4C81, 0 + $number) or $!{ENODEV}) {
    $!{EBUSY} && time < $until or die "cannot remove /dev/loop$number: $!\n";
    select(undef, undef, undef, 0.02);
  }
}
`;

export function removeDevicesScript(numbers: readonly number[]): string[] {
  return ["-e", removeDevices, ...numbers.map(String)];
}
