package io.millrace.sql.function.hash;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.number.ArithmeticFunctions;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Hashes that other systems use: CRCs, Java's and Hive's hash codes, consistent hashing and HMAC. */
public final class ChecksumFunctions implements FunctionFamily {
    private static final List<String> DIGESTS = List.of("md5", "sha1", "sha224", "sha256", "sha384", "sha512");

    @Override
    public void register(FunctionRegistry.Registration r) {
        crc(r, "CRC32IEEE", NumberType.UINT32, 0xEDB88320L);
        crc(r, "CRC64", NumberType.UINT64, 0xC96C5795D7870F42L);
        r.add("javaHash", takes(TEXT.or(INTEGER.and(TypeTraits::isSigned))), (a, c) -> {
            DataType type = a.getFirst().type();
            return TEXT.test(type) ? Kernels.measureString("javaHash", a, NumberType.INT32, ChecksumFunctions::javaHash)
                    : ArithmeticFunctions.longs(NumberType.INT32, a,
                            (x, _) -> type == NumberType.INT64 ? Long.hashCode(x) : x);
        });
        r.add("hiveHash", (a, c) -> Kernels.measureString("hiveHash", a, NumberType.INT32,
                (b, from, end) -> javaHash(b, from, end) & Integer.MAX_VALUE));
        r.add("jumpConsistentHash", takes(INTEGER, INTEGER),
                (a, c) -> ArithmeticFunctions.longs(NumberType.INT32, a, ChecksumFunctions::jump), Trait.MAY_THROW);
        r.add("HMAC", takes(TEXT, TEXT, TEXT),
                (a, c) -> hmac(Signatures.constantString("HMAC", a, 0).toLowerCase(Locale.ROOT)), Trait.ANY_CASE);
    }

    /** Reflected, from zero, and not inverted at the end. */
    private static void crc(FunctionRegistry.Registration r, String name, NumberType type, long polynomial) {
        long[] table = new long[256];
        Arrays.setAll(table, i -> {
            long rest = i;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                rest = (rest >>> 1) ^ (rest & 1) * polynomial;
            }
            return rest;
        });
        r.add(name, (a, c) -> Kernels.measureString(name, a, type, (b, from, end) -> {
            long crc = 0;
            for (int i = from; i < end; i++) {
                crc = table[(int) (crc ^ b[i]) & 0xFF] ^ (crc >>> Byte.SIZE);
            }
            return crc;
        }), Trait.ANY_CASE);
    }

    private static int javaHash(byte[] b, int from, int end) {
        int hash = 0;
        for (int i = from; i < end; i++) {
            hash = 31 * hash + b[i];
        }
        return hash;
    }

    /** The algorithm of Lamping and Veach. */
    private static long jump(long key, long bucketCount) {
        if (bucketCount < 1 || bucketCount > Integer.MAX_VALUE) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The number of buckets in function jumpConsistentHash must be a positive Int32, not "
                            + bucketCount);
        }
        long bucket = 0;
        for (long random = key, next = 0; next < bucketCount;) {
            bucket = next;
            random = random * 2862933555777941757L + 1;
            next = (long) ((bucket + 1) * (0x1p31 / ((random >>> 33) + 1)));
        }
        return bucket;
    }

    private static Resolved hmac(String digest) {
        if (!DIGESTS.contains(digest)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Function HMAC has no algorithm '" + digest + "'. Its algorithms are " + DIGESTS);
        }
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput texts = StringInput.of(columns[1]);
            StringInput keys = StringInput.of(columns[2]);
            StringColumnBuilder out = new StringColumnBuilder(n);
            try {
                Mac mac = Mac.getInstance("Hmac" + digest);
                for (int row = 0; row < n; row++) {
                    if (row == 0 || !keys.isConstant()) {
                        // Java refuses an empty key. Keys are padded with zeros, so one zero means the same.
                        mac.init(new SecretKeySpec(keys.length(row) == 0 ? new byte[1] : keys.copy(row),
                                mac.getAlgorithm()));
                    }
                    mac.update(texts.bytes(), texts.start(row), texts.length(row));
                    out.append(mac.doFinal());
                }
            } catch (GeneralSecurityException e) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "This Java runtime has no HMAC with " + digest, e);
            }
            return out.build();
        });
    }
}
