package io.millrace.database.table.index;

import io.millrace.sql.function.string.Tokenizer;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.string.StringType;
import java.math.BigInteger;
import java.util.List;
import java.util.function.Predicate;

/** Reads and checks what follows TYPE. */
final class IndexTypes {

    private static final double DEFAULT_RATE = 0.025;
    /** The filters of the type {@code text}. Stored summaries depend on the seed, which is 0. */
    private static final double TEXT_RATE = 0.001;
    private static final int TEXT_BYTES = 32768;
    private static final int TEXT_HASHES = 3;

    private IndexTypes() {}

    /** @param types of the index's expressions, after the preprocessor of a text index */
    static IndexType<?> of(DdlStatement.IndexDefinition index, List<DataType> types) {
        List<String> arguments = index.type() instanceof Expression.FunctionCall call
                ? call.arguments().stream().map(SqlText::format).toList()
                : List.of();
        refuse(types, StateType::isIn, ErrorCode.BAD_ARGUMENTS, "Aggregate states cannot be indexed");
        refuse(types, SchemalessType::isIn, ErrorCode.BAD_ARGUMENTS, "Dynamic and JSON values cannot be indexed");
        return switch (index.typeName()) {
            case "minmax" -> new MinMaxIndex(types);
            case "set" -> set(arguments, types);
            case "bloom_filter" -> bloom(arguments, types);
            case "tokenbf_v1" -> text(false, arguments, types);
            case "ngrambf_v1" -> text(true, arguments, types);
            case "text" -> tokenized(TextArguments.of(index).tokenizer(), types.getFirst());
            case "sparse_grams", "hypothesis", "vector_similarity" ->
                throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "Index type " + index.typeName() + " is not supported; for text, use tokenbf_v1 or ngrambf_v1");
            default -> throw new UserException(ErrorCode.INCORRECT_QUERY, "Unknown index type " + index.typeName()
                    + "; the types are minmax, set, bloom_filter, text, ngrambf_v1 and tokenbf_v1");
        };
    }

    private static SetIndex set(List<String> arguments, List<DataType> types) {
        if (arguments.size() != 1 || !arguments.getFirst().matches("\\d{1,18}")) {
            throw new UserException(ErrorCode.INCORRECT_QUERY,
                    "set takes one integer, the most values to keep or 0 for all, not " + arguments);
        }
        return new SetIndex(types, Long.parseLong(arguments.getFirst()));
    }

    private static BloomIndex bloom(List<String> arguments, List<DataType> types) {
        if (arguments.size() > 1) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "bloom_filter takes at most one argument, not " + arguments);
        }
        String rate = arguments.isEmpty() ? Double.toString(DEFAULT_RATE) : arguments.getFirst();
        if (!rate.matches("\\d+\\.?\\d*(e-\\d+)?") || Double.parseDouble(rate) > 1) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The false positive rate must be between 0 and 1, not " + rate);
        }
        refuse(types, type -> !SummaryColumns.elementType(type).innerTypes().isEmpty(), ErrorCode.ILLEGAL_COLUMN,
                "bloom_filter takes single values and arrays of them, such as mapKeys(m)");
        return new BloomIndex(types.stream().map(SummaryColumns::elementType).toList(), Double.parseDouble(rate));
    }

    /** {@code text(tokenizer = name)}. ClickHouse lists the rows of each term; here the terms go into a filter. */
    private static IndexType<?> tokenized(Tokenizer tokenizer, DataType type) {
        return tokenizer instanceof Tokenizer.Whole
                ? new BloomIndex(List.of(SummaryColumns.elementType(type)), TEXT_RATE)
                : new TextIndex(1, tokenizer, TEXT_BYTES, TEXT_HASHES, 0);
    }

    private static TextIndex text(boolean hasNgrams, List<String> arguments, List<DataType> types) {
        int first = hasNgrams ? 1 : 0;
        if (arguments.size() != first + 3) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The arguments must be " + (hasNgrams ? "the n-gram length, " : "")
                            + "the size in bytes, the number of hash functions and a seed, not " + arguments);
        }
        refuse(types, type -> !StringType.isStringLike(SummaryColumns.elementType(type)), ErrorCode.BAD_ARGUMENTS,
                "Tokens and n-grams need strings or arrays of strings");
        return new TextIndex(types.size(),
                hasNgrams ? new Tokenizer.Ngrams((int) number(arguments.getFirst(), "n-gram length", 1, 255))
                        : Tokenizer.WORDS,
                (int) number(arguments.get(first), "size in bytes", 1, BloomBits.MAX_BYTES),
                (int) number(arguments.get(first + 1), "number of hash functions", 1, BloomBits.MAX_HASHES),
                number(arguments.get(first + 2), "seed", 0, Long.MAX_VALUE));
    }

    private static long number(String text, String what, long least, long most) {
        if (!text.matches("\\d+") || new BigInteger(text).compareTo(BigInteger.valueOf(most)) > 0
                || Long.parseLong(text) < least) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The " + what + " must be an integer from " + least + " to " + most + ", not " + text);
        }
        return Long.parseLong(text);
    }

    private static void refuse(List<DataType> types, Predicate<DataType> isWrong, ErrorCode code, String rule) {
        types.stream().filter(isWrong).findFirst().ifPresent(type -> {
            throw new UserException(code, rule + ", but the type is " + type.text());
        });
    }
}
