package io.millrace.sql.table;

import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.S3Secrets;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The arguments of {@code s3(url [, NOSIGN | key, secret [, token]] [, format [, structure [, compression]]] [, name = value …])} or
 * {@code s3(collection [, name = value …])}.
 *
 * @param keys          every argument under the name that it has in a named collection
 * @param structureHint the structure, unless the call or its collection has one
 */
public record S3Call(Optional<String> collection, Map<String, String> keys, Optional<String> structureHint) {
    public static final String FUNCTION = "s3";
    /** The named argument by which an INSERT offers the columns of its table. */
    public static final String STRUCTURE_HINT = "structure_hint";
    private static final List<String> ENCODING = List.of("format", "structure", "compression");
    private static final List<String> NAMES = List.of("url", "filename", "access_key_id", "secret_access_key",
            "session_token", "no_sign_request", "region", "format", "structure", "compression", "compression_method");

    public S3Call {
        keys = Map.copyOf(keys);
    }

    /** A view with parameters may have this name too. Its first argument is named. */
    public static boolean isOne(Expression.FunctionCall call) {
        return call.name().equals(FUNCTION) && call.arguments().stream().limit(1).noneMatch(Expression::isPair);
    }

    /** @throws UserException NOT_IMPLEMENTED (48) for {@code s3Cluster} */
    public static void refuseCluster(Expression.FunctionCall call) {
        if (call.name().equals("s3Cluster")) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Table function s3Cluster is not supported. Use s3()."
                    + " To share the work, give each node another part of the objects");
        }
    }

    /**
     * No message repeats an argument, since any of them may be a secret in the wrong place.
     *
     * @param isAlias whether the query gives this name a value; otherwise it is a collection's
     * @param texts   gives the value of an argument, if that is a constant string
     */
    public static S3Call of(Expression.FunctionCall call, Predicate<String> isAlias,
            Function<Expression, Optional<String>> texts) {
        if (call.arguments().isEmpty() || !call.parameters().isEmpty()) {
            throw usage();
        }
        Optional<String> collection = call.arguments().getFirst() instanceof Expression.Identifier name
                && !isAlias.test(name.joined()) ? Optional.of(name.joined()) : Optional.empty();
        List<String> placed = new ArrayList<>();
        Map<String, String> named = new HashMap<>();
        for (int at = collection.isPresent() ? 1 : 0; at < call.arguments().size(); at++) {
            Expression argument = call.arguments().get(at);
            if (argument instanceof Expression.FunctionCall pair && pair.isPair()) {
                put(named, name(pair.arguments().getFirst(), at), text(pair.arguments().getLast(), at, texts));
            } else if (collection.isPresent() || !named.isEmpty()) {
                throw bad("argument " + (at + 1) + " must be name = value, such as filename = 'a.csv'"
                        + (named.isEmpty() ? ". A URL needs single quotes" : ""));
            } else {
                placed.add(text(argument, at, texts));
            }
        }
        Optional<String> hint = Optional.ofNullable(named.remove(STRUCTURE_HINT));
        if (collection.isEmpty()) {
            byPlace(placed).forEach((name, value) -> put(named, name, value));
        }
        return new S3Call(collection, named, hint);
    }

    private static String name(Expression written, int at) {
        if (written instanceof Expression.Identifier name
                && (NAMES.contains(name.joined()) || name.joined().equals(STRUCTURE_HINT))) {
            return name.joined();
        }
        throw bad("the name of argument " + (at + 1) + " is none of " + String.join(", ", NAMES));
    }

    private static String text(Expression argument, int at, Function<Expression, Optional<String>> texts) {
        if (argument instanceof Expression.FunctionCall call && call.name().matches("headers|extra_credentials")) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Table function s3 does not support " + call.name());
        }
        return argument instanceof Literal literal && !(literal instanceof Literal.NullLiteral) ? Settings.text(literal)
                : texts.apply(argument).orElseThrow(() -> bad("argument " + (at + 1) + " is not a constant string"));
    }

    private static void put(Map<String, String> keys, String name, String value) {
        if (keys.put(name, value) != null) {
            throw bad(name + " is given twice");
        }
    }

    private static Map<String, String> byPlace(List<String> placed) {
        int credentialCount = S3Secrets.credentialCount(placed);
        List<String> names = new ArrayList<>(List.of("url"));
        names.addAll(credentialCount == 1 ? List.of("no_sign_request")
                : List.of("access_key_id", "secret_access_key", "session_token").subList(0, credentialCount));
        names.addAll(ENCODING);
        if (placed.size() > names.size()) {
            throw usage();
        }
        Map<String, String> keys = new HashMap<>();
        IntStream.range(0, placed.size()).forEach(at -> keys.put(names.get(at), placed.get(at)));
        keys.replace("no_sign_request", "1");
        return keys;
    }

    /** @param all the call's keys together with those of its collection */
    public FileCall asFiles(String path, Map<String, String> all) {
        String structure = all.getOrDefault("structure", "auto");
        return FileCall.of(FUNCTION,
                List.of(path, all.getOrDefault("format", "auto"),
                        structure.equalsIgnoreCase("auto") ? structureHint.orElse(structure) : structure,
                        all.getOrDefault("compression_method", all.getOrDefault("compression", "auto"))));
    }

    private static UserException usage() {
        return new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                "Write s3(url [, NOSIGN | key, secret [, session_token]] [, format [, structure [, compression]]])"
                        + " or s3(collection [, name = value …])");
    }

    private static UserException bad(String why) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, "Table function s3: " + why);
    }

    @Override
    public String toString() {
        return "S3Call" + keys.keySet();
    }
}
