package io.millrace.storage.s3;

import io.millrace.coordination.egress.Egress;

/**
 * What the requests to a bucket have beside address and login.
 *
 * @param checksUploads   whether each new object is looked up, and its size compared
 * @param comparesTags    whether a ranged read fails if the object has another ETag than when it was listed
 * @param needsConditions whether a write fails at a store that refuses {@code If-None-Match}, and is not repeated without it
 */
public record S3Options(Egress egress, S3Encryption encryption, boolean isRequesterPays, boolean checksUploads,
        boolean comparesTags, boolean needsConditions) {
    public static final S3Options USUAL = new S3Options(Egress.USUAL, S3Encryption.DEFAULT, false, false, true, false);

    public S3Options checkingUploads() {
        return new S3Options(egress, encryption, isRequesterPays, true, comparesTags, needsConditions);
    }

    public S3Options ignoringTags() {
        return new S3Options(egress, encryption, isRequesterPays, checksUploads, false, needsConditions);
    }

    /** @param asked by the lake's catalog; it comes before that of these options */
    public S3Options forLake(S3Encryption asked) {
        return new S3Options(egress, asked.or(encryption), isRequesterPays, checksUploads, comparesTags, true);
    }
}
