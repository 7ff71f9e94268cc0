package io.millrace.ingest.produce;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Locale;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Where messages go: librdkafka's partitioners, by its names. ClickHouse uses it, and messages of both must meet in the same topic
 * partition.
 */
enum KeyPartitioner {
    /** Any, whatever the key. */
    RANDOM,
    /** CRC32 of the key; without one the same for all. */
    CONSISTENT,
    /** CRC32 of the key; any for an empty key or none. */
    CONSISTENT_RANDOM,
    /** The Java client's hash; without a key the same for all. */
    MURMUR2,
    /** The Java client's hash; any without a key. */
    MURMUR2_RANDOM,
    /** FNV-1a of the key; without one the same for all. */
    FNV1A,
    /** FNV-1a of the key; any without one. */
    FNV1A_RANDOM;

    private static final byte[] NO_KEY = {};

    /** By librdkafka's name. */
    static KeyPartitioner byName(String name) {
        for (KeyPartitioner each : values()) {
            if (each.name().toLowerCase(Locale.ROOT).equals(name)) {
                return each;
            }
        }
        throw new UserException(ErrorCode.INVALID_CONFIG_PARAMETER,
                "The setting partitioner of the <kafka> section cannot be '" + name
                        + "': expected random, consistent, consistent_random,"
                        + " murmur2, murmur2_random, fnv1a or fnv1a_random");
    }

    /** The topic partition for a key, or null to leave it to the client, which spreads messages without a key. */
    @Nullable
    Integer partition(byte @Nullable [] key, IntSupplier partitionCount, RandomGenerator random) {
        boolean isAny = switch (this) {
            case RANDOM -> true;
            case CONSISTENT_RANDOM -> key == null || key.length == 0;
            case MURMUR2_RANDOM, FNV1A_RANDOM -> key == null;
            case CONSISTENT, MURMUR2, FNV1A -> false;
        };
        if (isAny) {
            // The client would hash an empty key, so choose at random here.
            return key == null ? null : (Integer) random.nextInt(partitionCount.getAsInt());
        }
        byte[] hashed = key == null ? NO_KEY : key;
        int count = partitionCount.getAsInt();
        return switch (this) {
            case RANDOM, CONSISTENT, CONSISTENT_RANDOM -> {
                CRC32 crc = new CRC32();
                crc.update(hashed);
                yield (int) (crc.getValue() % count);
            }
            case MURMUR2, MURMUR2_RANDOM -> Utils.toPositive(Utils.murmur2(hashed)) % count;
            case FNV1A, FNV1A_RANDOM -> Math.floorMod(Math.abs(fnv1a(hashed)), count);
        };
    }

    private static int fnv1a(byte[] key) {
        int hash = 0x811c9dc5;
        for (byte each : key) {
            hash = (hash ^ each & 0xff) * 0x01000193;
        }
        return hash;
    }
}
