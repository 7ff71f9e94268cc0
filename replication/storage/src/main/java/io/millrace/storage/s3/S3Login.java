package io.millrace.storage.s3;

/** The credentials of an S3 client. */
public sealed interface S3Login {
    /** @param sessionToken empty unless the keys are temporary */
    record Keys(String accessKeyId, String secretKey, String sessionToken) implements S3Login {
        @Override
        public String toString() {
            return "Keys[hidden]";
        }
    }

    /** What Amazon's client finds by itself: variables, a web identity, the profile, or the role of the container or machine. */
    record OfEnvironment() implements S3Login {}

    /** Requests are not signed. */
    record Anonymous() implements S3Login {}
}
