package io.millrace.lake.place;

import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableProperties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Versions as the files {@code metadata/vN.metadata.json}. The highest N is the current one, and is never deleted. The file
 * {@code version-hint.text} is only for readers, and is never trusted.
 *
 * <p>The writer that creates the file of a version has committed, unless the file had existed and was deleted as an old one. Then a higher
 * version exists, so a commit counts only if a listing afterwards ends with it. Otherwise the caller looks for its change in the
 * current version.
 */
final class DirectoryVersions implements TableVersions {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryVersions.class);
    private static final String FOLDER = "metadata/";
    private static final String HINT = FOLDER + "version-hint.text";
    private static final Pattern VERSION = Pattern.compile("v([1-9][0-9]{0,17})\\.metadata\\.json");
    private static final Pattern OTHER_KIND = Pattern
            .compile("[0-9]+-[0-9a-f-]{36}\\..*metadata\\.json.*|v[0-9]+[.-].*metadata\\.json(\\.gz)?");
    private static final int MAX_READS = 10;

    private record Read(long version, byte[] bytes, TableMetadata metadata) {}

    private final LakeFiles files;
    private final ObjectStore store;
    private final InstantSource clock;
    private @Nullable Read last;
    private boolean isListed;

    DirectoryVersions(InstantSource clock, LakeFiles files) {
        this.clock = clock;
        this.files = files;
        this.store = files.store();
    }

    @Override
    public String name() {
        return store.location();
    }

    private static String keyOf(long version) {
        return FOLDER + "v" + version + ".metadata.json";
    }

    /** The folder has thousands of manifests too. So only the first listing looks for the versions of a catalog between them. */
    private List<String> names() {
        if (!isListed) {
            return store.children(FOLDER);
        }
        List<String> names = new ArrayList<>();
        store.listFrom(FOLDER + "v", false, file -> names.add(file.key().substring(FOLDER.length())));
        return names;
    }

    private NavigableSet<Long> list() {
        NavigableSet<Long> versions = new TreeSet<>();
        for (String name : names()) {
            Matcher version = VERSION.matcher(name);
            if (version.matches()) {
                versions.add(Long.parseLong(version.group(1)));
            } else if (OTHER_KIND.matcher(name).matches()) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "The Iceberg table " + name() + " has the file "
                        + FOLDER
                        + name + ". Without a catalog, versions must be named vN.metadata.json. If a catalog keeps this"
                        + " table, write to it through that catalog");
            }
        }
        isListed = true;
        return versions;
    }

    @Override
    public Optional<TableMetadata> current() {
        for (int i = 0; i < MAX_READS; i++) {
            NavigableSet<Long> versions = list();
            if (versions.isEmpty()) {
                return Optional.empty();
            }
            Optional<TableMetadata> metadata = read(versions.last());
            if (metadata.isPresent()) {
                if (!files.isAt(metadata.get().location())) {
                    throw new UserException(ErrorCode.INCORRECT_DATA, "The Iceberg table in " + name()
                            + " says that it lies in " + metadata.get().location()
                            + ". A table cannot be copied or moved");
                }
                return Optional.of(HistoryTimes.notAfter(clock.instant(), metadata.get()));
            }
        }
        throw new UserException(ErrorCode.FILE_DOESNT_EXIST,
                "The newest version of the Iceberg table " + name() + " is listed, but cannot be read");
    }

    private Optional<TableMetadata> read(long version) {
        return store.get(keyOf(version)).map(bytes -> {
            if (last == null || last.version() != version || !Arrays.equals(last.bytes(), bytes)) {
                last = new Read(version, bytes, TableMetadataParser.fromJson(files.locationOf(keyOf(version)),
                        new String(bytes, StandardCharsets.UTF_8)));
            }
            return last.metadata();
        });
    }

    @Override
    public void create(org.apache.iceberg.Schema schema, PartitionSpec spec, Map<String, String> properties) {
        store.putIfAbsent(keyOf(1),
                bytesOf(TableMetadata.newTableMetadata(schema, spec, files.location(), properties)));
        tidy();
    }

    private static byte[] bytesOf(TableMetadata metadata) {
        return TableMetadataParser.toJson(metadata).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean commit(TableMetadata base, TableMetadata next) {
        Matcher name = VERSION.matcher(base.metadataFileLocation().substring(files.locationOf(FOLDER).length()));
        if (!name.matches()) {
            throw new IllegalArgumentException("not read from here: " + base.metadataFileLocation());
        }
        long version = Long.parseLong(name.group(1)) + 1;
        NavigableSet<Long> versions;
        try {
            if (!store.putIfAbsent(keyOf(version), bytesOf(next))) {
                return false;
            }
            versions = list();
            Long before = versions.lower(version);
            Optional<TableMetadata> previous = before == null ? Optional.empty() : read(before);
            if (previous.filter(found -> !Objects.equals(found.uuid(), base.uuid())).isPresent()) {
                store.delete(List.of(keyOf(version))); // a new table has taken the place, and must not be taken over
                return false;
            }
            if (previous.isEmpty() || !versions.contains(version - 1) || versions.last() != version) {
                return false;
            }
        } catch (UserException e) {
            throw new UnknownOutcomeException(String.valueOf(e.getMessage()), e);
        }
        try {
            tidy(versions, next);
        } catch (UserException e) {
            LOG.warn("The hint and the old versions of the Iceberg table {} wait for its upkeep: {}", name(),
                    e.getMessage());
        }
        return true;
    }

    @Override
    public void tidy() {
        current().ifPresent(metadata -> tidy(list(), metadata));
    }

    private void tidy(NavigableSet<Long> listed, TableMetadata metadata) {
        NavigableSet<Long> versions = listed;
        // A slow writer may put the hint back. It sees that in the next listing.
        for (int i = 0; i < MAX_READS && !versions.isEmpty() && !isHint(versions.last()); i++) {
            store.put(HINT, Long.toString(versions.last()).getBytes(StandardCharsets.US_ASCII));
            versions = list();
        }
        if (!versions.isEmpty()
                && metadata.propertyAsBoolean(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, false)) {
            int kept = Math.max(1, metadata.propertyAsInt(TableProperties.METADATA_PREVIOUS_VERSIONS_MAX,
                    TableProperties.METADATA_PREVIOUS_VERSIONS_MAX_DEFAULT));
            store.delete(versions.headSet(versions.last() - kept).stream().map(DirectoryVersions::keyOf).toList());
        }
    }

    private boolean isHint(long version) {
        return store.get(HINT)
                .filter(bytes -> new String(bytes, StandardCharsets.UTF_8).equals(Long.toString(version)))
                .isPresent();
    }

    @Override
    public LakeFiles openFiles() {
        return files;
    }

    @Override
    public void close() {
        files.close();
    }
}
