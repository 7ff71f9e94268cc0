package io.millrace.formats.protobuf.schema;

import java.util.List;
import java.util.Map;

/**
 * The features of an edition that change the bytes of a field. proto2 and proto3 are two fixed choices of them.
 *
 * @param isDelimited a message stands between two tags, as a group does
 * @see <a href="https://protobuf.dev/editions/features/">Feature settings for editions</a>
 */
record ProtoFeatures(Presence presence, boolean isPacked, boolean isDelimited) {
    static final ProtoFeatures PROTO2 = new ProtoFeatures(Presence.EXPLICIT, false, false);
    static final ProtoFeatures PROTO3 = new ProtoFeatures(Presence.IMPLICIT, true, false);
    /** The same in 2023 and 2024. */
    static final ProtoFeatures EDITIONS = new ProtoFeatures(Presence.EXPLICIT, true, false);

    private static final String PRESENCE = "features.field_presence";
    private static final String REPEATED = "features.repeated_field_encoding";
    private static final String MESSAGE = "features.message_encoding";

    enum Presence {
        EXPLICIT, IMPLICIT, LEGACY_REQUIRED
    }

    /** With what the options of a file or a field say. */
    ProtoFeatures with(Map<String, ProtoToken> options) {
        return new ProtoFeatures(
                Presence.valueOf(chosen(options, PRESENCE, presence.name(), "EXPLICIT", "IMPLICIT", "LEGACY_REQUIRED")),
                chosen(options, REPEATED, isPacked ? "PACKED" : "EXPANDED", "PACKED", "EXPANDED").equals("PACKED"),
                chosen(options, MESSAGE, isDelimited ? "DELIMITED" : "LENGTH_PREFIXED", "LENGTH_PREFIXED", "DELIMITED")
                        .equals("DELIMITED"));
    }

    private static String chosen(Map<String, ProtoToken> options, String feature, String inherited, String... values) {
        ProtoToken value = options.get(feature);
        if (value != null && !List.of(values).contains(value.text())) {
            throw value.expected(String.join(" or ", values));
        }
        return value == null ? inherited : value.text();
    }

    /** For the options of anything but a file or a field. */
    static void requireNone(Map<String, ProtoToken> options) {
        for (String feature : List.of(PRESENCE, REPEATED, MESSAGE)) {
            ProtoToken value = options.get(feature);
            if (value != null) {
                throw value.error(feature + " can only be set for a file or a field");
            }
        }
    }
}
