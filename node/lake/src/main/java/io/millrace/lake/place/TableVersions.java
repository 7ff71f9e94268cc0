package io.millrace.lake.place;

import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.lake.api.LakeAccess;
import io.millrace.lake.api.LakePlace;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Encryption;
import io.millrace.values.error.UserException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.TableMetadata;

/** The sequence of a table's versions. Owned by one thread. Failures are {@link UserException}s. */
public interface TableVersions extends AutoCloseable {
    /** @param clock the cluster's. Without a catalog, the next commit takes back the times that are ahead of it */
    static TableVersions of(LakePlace place, LakeAccess access, InstantSource clock) {
        return switch (place) {
            case LakePlace.OnDisk(Path directory) -> new DirectoryVersions(clock,
                    new LakeFiles(access, directory.toAbsolutePath().normalize().toString(), BucketAccess.USUAL));
            case LakePlace.InBucket(S3Address folder) -> new DirectoryVersions(clock,
                    new LakeFiles(access, "s3://" + folder.bucket() + "/" + folder.folder(), new BucketAccess(
                            Optional.of(folder.endpoint()), folder.isVirtualHosted(), Optional.empty(),
                            Optional.empty(), S3Encryption.DEFAULT)));
            case LakePlace.InCatalog catalog -> new CatalogVersions(catalog, access);
        };
    }

    /** For messages. */
    String name();

    /** Empty if there is no table. */
    Optional<TableMetadata> current();

    /** Does nothing if another writer has created the table first. */
    void create(org.apache.iceberg.Schema schema, PartitionSpec spec, Map<String, String> properties);

    /**
     * Makes {@code next} the version after {@code base}.
     *
     * @return false if another change came between. Read again: in rare cases this one is in the table all the same
     * @throws UnknownOutcomeException it may have been done, or may yet be done
     * @throws UserException           it was refused. Only a request that a proxy has repeated may have been done all the same
     */
    boolean commit(TableMetadata base, TableMetadata next);

    /** The files of the table as it was last read. This may close the ones that it has given out before. */
    LakeFiles openFiles();

    /** Finishes what a crash after a commit has left. */
    void tidy();

    @Override
    void close();
}
