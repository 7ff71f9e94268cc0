package io.millrace.backup.place;

import io.millrace.backup.place.BackupConfig.LocalDisk;
import io.millrace.backup.place.BackupConfig.S3Disk;
import io.millrace.backup.place.BackupConfig.UnusableDisk;
import io.millrace.backup.place.BackupPlace.Engine;
import io.millrace.database.table.definition.S3Endpoint;
import io.millrace.storage.object.DirectoryStore;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3Options;
import io.millrace.storage.s3.S3UriStyle;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks places against the configuration of this moment, and opens them. For any thread. */
public final class BackupPlaces {
    private static final long SPARED_FOR_DROP_BYTES = 256 << 10;
    private static final long MAX_SPARED_FOR_ROWS_BYTES = 1 << 30;
    private static final Pattern CALL = Pattern.compile("(File|Disk|S3)\\((.*)\\)", Pattern.DOTALL);
    private static final Pattern LITERAL = Pattern.compile("'((?:[^'\\\\]++|\\\\.)*+)'");

    private final Supplier<BackupConfig> config;

    public BackupPlaces(Supplier<BackupConfig> config) {
        this.config = config;
    }

    /**
     * Reads {@code File(path)}, {@code Disk(name, path)} or {@code S3(url [, key, secret [, token] | 'NOSIGN'])}. The path may be empty,
     * to list what is there.
     *
     * @throws UserException the place is malformed or not allowed
     */
    public BackupPlace resolve(String engine, List<String> arguments) {
        return resolve(engine, arguments, S3UriStyle.AUTO);
    }

    public BackupPlace resolve(String engine, List<String> arguments, S3UriStyle style) {
        return allowed(read(engine, arguments, style));
    }

    /** The same. Without credentials of its own it gets those of the other place, if they are for it. */
    public BackupPlace resolve(String engine, List<String> arguments, BackupPlace credentialsOf) {
        S3UriStyle style = credentialsOf.engine() == Engine.S3 && !arguments.isEmpty()
                ? S3Address.parseBucket(credentialsOf.root()).styleOf(arguments.getFirst())
                : S3UriStyle.AUTO;
        return allowed(credentialsOf.lendTo(read(engine, arguments, style)));
    }

    private BackupPlace read(String engine, List<String> arguments, S3UriStyle style) {
        return switch (engine) {
            case "File" -> new BackupPlace(Engine.FILE, "", plain(counted(arguments, 1, 1, "File('path')").getFirst()),
                    List.of(), false);
            case "Disk" -> onDisk(counted(arguments, 2, 2, "Disk('name', 'path')"));
            case "S3" -> inS3(counted(arguments, 1, 4, "S3('url') or S3('url', 'key', 'secret')"), style);
            default -> throw new UserException(ErrorCode.BACKUP_ENGINE_NOT_FOUND,
                    "There is no backup engine " + engine + ". Use File, Disk or S3");
        };
    }

    private BackupPlace allowed(BackupPlace place) {
        target(place);
        return place;
    }

    /** The place that has this {@link BackupPlace#text}. It gets the credentials of the other place if they are for it. */
    public BackupPlace find(String text, BackupPlace credentialsOf) {
        Matcher call = CALL.matcher(text);
        if (!call.matches()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, text + " is not the place of a backup");
        }
        List<String> arguments = LITERAL.matcher(call.group(2))
                .results()
                .map(each -> each.group(1).replaceAll("\\\\(.)", "$1"))
                .toList();
        return resolve(call.group(1), arguments, credentialsOf);
    }

    /** Touches nothing yet. The caller closes it. */
    public ObjectStore open(BackupPlace place) {
        return switch (target(place)) {
            case LocalDisk(Path path) -> new DirectoryStore(path);
            case S3Disk(S3Endpoint at) -> at.open();
            case UnusableDisk(String why) -> throw unusable(place.root(), why);
        };
    }

    public boolean skipsUploadChecks(BackupPlace place) {
        return target(place) instanceof S3Disk(S3Endpoint at) && !at.options().checksUploads();
    }

    /** Where a place that is not shared lies on this node. */
    public Optional<Path> path(BackupPlace place) {
        return target(place) instanceof LocalDisk(Path path) ? Optional.of(path) : Optional.empty();
    }

    /**
     * Refuses to fill a disk. On a full one no backup can be dropped, and a node whose data lie there takes no rows.
     *
     * @throws UserException NOT_ENOUGH_SPACE (243)
     */
    public void requireRoom(BackupPlace place, long bytes) {
        BackupConfig now = config.get();
        path(place).flatMap(BackupPlaces::diskOf).ifPresent(disk -> {
            try {
                long totalBytes = disk.getTotalSpace(); // 0 on file systems that do not tell
                long freeBytes = disk.getUsableSpace();
                long sparedBytes = diskOf(now.dataPath()).filter(disk::equals).isEmpty() ? SPARED_FOR_DROP_BYTES
                        : now.keepFreeBytes() + Math.min(MAX_SPARED_FOR_ROWS_BYTES, totalBytes / 20);
                if (bytes > 0 && totalBytes > 0 && freeBytes - sparedBytes < bytes) {
                    throw new UserException(ErrorCode.NOT_ENOUGH_SPACE, "No space left for " + place + ": it needs "
                            + bytes + " more bytes. Its disk has " + freeBytes + ", of which " + sparedBytes
                            + " must stay free. Drop older or unfinished backups, or choose another place");
                }
            } catch (IOException e) {
                throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "Cannot ask the disk of " + place + ": " + e, e);
            }
        });
    }

    /** The path need not exist. Empty where the system does not list its mounts, as in a chroot. */
    private static Optional<FileStore> diskOf(Path path) {
        try {
            return Optional.of(Files.getFileStore(path));
        } catch (IOException e) {
            return Optional.ofNullable(path.getParent()).filter(_ -> !Files.exists(path)).flatMap(BackupPlaces::diskOf);
        }
    }

    /** {@code backups.secret_key}. */
    public Optional<String> secretKey() {
        return config.get().secretKey();
    }

    private static List<String> counted(List<String> arguments, int min, int max, String usage) {
        if (arguments.size() < min || arguments.size() > max) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "The place of the backup has " + arguments.size() + " arguments. Write " + usage);
        }
        return arguments;
    }

    private BackupPlace onDisk(List<String> arguments) {
        String name = arguments.getFirst();
        return new BackupPlace(Engine.DISK, name, plain(arguments.get(1)), List.of(), disk(name) instanceof S3Disk);
    }

    private BackupPlace inS3(List<String> arguments, S3UriStyle style) {
        S3Address address = config.get().s3().address(arguments.getFirst(), style);
        return new BackupPlace(Engine.S3, address.withFolder("").url(), address.folder(),
                arguments.subList(1, arguments.size()), true);
    }

    static S3Address address(String bucketUrl, String folder) {
        return S3Address.parseBucket(bucketUrl).withFolder(folder);
    }

    private static String plain(String path) {
        // Such a backup could be written, but neither listed nor found by its increments.
        if (path.chars().anyMatch(each -> each < ' ' || each == '\\')) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The path of a backup cannot have a backslash or a control character: '" + path + "'");
        }
        try {
            return Path.of(path).normalize().toString();
        } catch (InvalidPathException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The path of the backup is not valid: " + e.getMessage(),
                    e);
        }
    }

    /** The place as a disk of its own. */
    private BackupConfig.Disk target(BackupPlace place) {
        return switch (place.engine()) {
            case FILE -> new LocalDisk(within(config.get().allowedPaths(), place, "backups.allowed_path"));
            case S3 -> new S3Disk(config.get().s3().resolve(address(place.root(), place.path()), place.credentials()));
            case DISK -> switch (disk(place.root())) {
                case LocalDisk(Path path) -> new LocalDisk(within(List.of(path), place, "the disk"));
                case S3Disk(S3Endpoint(S3Address at, S3Login login, Optional<String> region, S3Options options)) ->
                    new S3Disk(new S3Endpoint(
                            at.withFolder(at.folder() + (at.folder().isEmpty() || place.path().isEmpty() ? "" : "/")
                                    + place.path()),
                            login, region, options));
                case UnusableDisk(String why) -> throw unusable(place.root(), why);
            };
        };
    }

    private BackupConfig.Disk disk(String name) {
        BackupConfig.Disk disk = config.get().disks().get(name);
        if (disk == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The disk '" + name + "' is not allowed for backups."
                    + " Define it in storage_configuration.disks, and name it in backups.allowed_disk");
        }
        return disk;
    }

    private static UserException unusable(String name, String why) {
        return new UserException(ErrorCode.INVALID_CONFIG_PARAMETER, "The disk '" + name + "' cannot be used: " + why);
    }

    private static Path within(List<Path> allowed, BackupPlace place, String what) {
        Path path = real(allowed.getFirst().resolve(place.path()).normalize());
        if (allowed.stream().noneMatch(each -> path.startsWith(real(each)))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    place.text() + " is not allowed for backups, because it lies outside " + what + ": " + allowed);
        }
        return path;
    }

    /** With symbolic links followed, as far as the path exists. */
    private static Path real(Path path) {
        Path parent = path.getParent();
        try {
            return parent == null || Files.exists(path, LinkOption.NOFOLLOW_LINKS) ? path.toRealPath()
                    : real(parent).resolve(path.getFileName());
        } catch (IOException e) {
            throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "Cannot follow the path " + path + ": " + e, e);
        }
    }
}
