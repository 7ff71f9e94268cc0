package io.millrace.database.table.definition;

import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Limits;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3Store;
import java.util.Optional;

/**
 * A folder in a bucket, and how to log in there.
 *
 * @param region for a host that names none
 */
public record S3Endpoint(S3Address address, S3Login login, Optional<String> region) {
    /** Sends nothing yet. The caller closes it. */
    public ObjectStore open() {
        return new S3Store(address, login, region, S3Limits.USUAL);
    }
}
