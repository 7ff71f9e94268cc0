package io.millrace.lake.api;

import io.millrace.coordination.egress.Egress;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Encryption;
import io.millrace.storage.s3.S3Login;
import io.millrace.values.error.UserException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The only way to files and hosts. Each place passes here, whether a user, a catalog or a table's metadata has named it. One that is not
 * allowed is refused with a {@link UserException}. The caller closes the stores.
 */
public interface LakeAccess {
    ObjectStore openDirectory(Path directory);

    /**
     * @param vendedKeys what the catalog has given out for the table
     * @param region     what the catalog has named
     * @param encryption what the catalog asks for
     */
    ObjectStore openBucket(S3Address folder, Optional<S3Login.Keys> vendedKeys, Optional<String> region,
            S3Encryption encryption);

    /** Whether the table has keys of its own for this folder. Then a catalog is not asked for any. */
    boolean hasKeysFor(S3Address folder);

    /** The way to a catalog. */
    Egress egress();

    CatalogToken token();

    /** Called before each request to a catalog or a token server. */
    void checkUrl(URI url);

    /** A directory of this node, for the rows of a commit that do not fit in memory. It need not exist yet. */
    Path scratchDirectory();
}
