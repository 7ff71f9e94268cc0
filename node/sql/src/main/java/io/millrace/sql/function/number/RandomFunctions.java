package io.millrace.sql.function.number;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.NUMBER;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Random numbers of a distribution. One more argument may follow the parameters; it only keeps equal calls apart. */
public final class RandomFunctions implements FunctionFamily {
    private interface Draw {
        double of(ThreadLocalRandom random, double[] parameters);
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        add(r, "randUniform", 2, p -> p[0] <= p[1], (random, p) -> p[0] + random.nextDouble() * (p[1] - p[0]));
        add(r, "randNormal", 2, p -> p[1] >= 0, (random, p) -> random.nextGaussian(p[0], p[1]));
        add(r, "randLogNormal", 2, p -> p[1] >= 0, (random, p) -> Math.exp(random.nextGaussian(p[0], p[1])));
        add(r, "randExponential", 1, p -> p[0] > 0, (random, p) -> random.nextExponential() / p[0]);
        r.add("randBernoulli", takes(NUMBER).optional(ANYTHING), (a, c) -> {
            double chance = parameters("randBernoulli", a, 1, p -> p[0] >= 0 && p[0] <= 1)[0];
            return new Resolved(Kernels.UINT8, (columns, n) -> Kernels.longs(Kernels.UINT8, n,
                    row -> ThreadLocalRandom.current().nextDouble() < chance ? 1 : 0));
        }, Trait.VOLATILE);
        r.add("randConstant", takes().optional(ANYTHING),
                (a, c) -> Kernels.constantLong(NumberType.UINT32, ThreadLocalRandom.current().nextLong()),
                Trait.PER_QUERY, Trait.HANDLES_NULLS);
        text(r, "randomString", (length, out) -> {
            for (long left = length; left > 0; left -= Long.BYTES) {
                out.putLittleEndian(ThreadLocalRandom.current().nextLong(), (int) Math.min(left, Long.BYTES));
            }
        });
        text(r, "randomStringUTF8", (length, out) -> {
            int surrogateCount = Character.MAX_SURROGATE - Character.MIN_SURROGATE + 1;
            for (int i = 0; i < length; i++) {
                int code = ThreadLocalRandom.current().nextInt(Character.MAX_CODE_POINT + 1 - surrogateCount);
                out.put(Character.toString(code < Character.MIN_SURROGATE ? code : code + surrogateCount)
                        .getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    private static void text(FunctionRegistry.Registration r, String name, BiConsumer<Integer, ByteSink> ofLength) {
        r.add(name, takes(INTEGER).optional(ANYTHING), (a, c) -> new Resolved(StringType.STRING, (columns, n) -> {
            LongInput lengths = Kernels.integers(columns, a, 0);
            return Kernels.strings(n, (row, out) -> {
                if (lengths.at(row) >>> 30 != 0) {
                    throw new UserException(ErrorCode.TOO_LARGE_STRING_SIZE,
                            "The length in function " + name + " must be 0 to 2^30 - 1, not " + lengths.at(row));
                }
                ofLength.accept((int) lengths.at(row), out);
            });
        }), Trait.VOLATILE, Trait.MAY_THROW);
    }

    private static void add(FunctionRegistry.Registration r, String name, int count, Predicate<double[]> isValid,
            Draw draw) {
        r.add(name, (count == 1 ? takes(NUMBER) : takes(NUMBER, NUMBER)).optional(ANYTHING), (a, c) -> {
            double[] parameters = parameters(name, a, count, isValid);
            return new Resolved(NumberType.FLOAT64, (columns, n) -> Kernels.doubles(NumberType.FLOAT64, n,
                    row -> draw.of(ThreadLocalRandom.current(), parameters)));
        }, Trait.VOLATILE);
    }

    private static double[] parameters(String name, List<Argument> a, int count, Predicate<double[]> isValid) {
        if (!a.stream().limit(count).allMatch(Argument::isConstant)) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                    "The parameters of function " + name + " must be constant");
        }
        double[] parameters = a.stream().limit(count).mapToDouble(Argument::number).toArray();
        if (!Arrays.stream(parameters).allMatch(Double::isFinite) || !isValid.test(parameters)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The parameters of function " + name + " are out of range: " + Arrays.toString(parameters));
        }
        return parameters;
    }
}
