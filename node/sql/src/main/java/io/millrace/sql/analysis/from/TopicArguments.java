package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.table.TopicCall;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.time.TimeType;
import java.math.BigInteger;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Computes the arguments of {@code kafkaTopics} and related functions. Its errors quote no value, since that may be a password. */
record TopicArguments(ExpressionBinder binder, TopicCall.Kind kind) {
    TopicCall read(List<Expression> arguments) {
        int positional = kind == TopicCall.Kind.TOPICS ? 1 : 2;
        if (arguments.size() < positional || arguments.stream().limit(positional).anyMatch(Expression::isPair)) {
            throw usage(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH);
        }
        Expression brokers = isWord(arguments.getFirst()) ? arguments.getFirst() : text(arguments.getFirst());
        String topic = positional == 1 ? "" : text(arguments.get(1)).value();
        Map<String, Literal> options = new LinkedHashMap<>();
        for (Expression argument : arguments.subList(positional, arguments.size())) {
            if (!(argument instanceof Expression.FunctionCall pair && pair.isPair()
                    && pair.arguments().getFirst() instanceof Expression.Identifier key)) {
                throw usage(ErrorCode.BAD_ARGUMENTS);
            }
            if (options.put(key.joined(), constant(pair.arguments().getLast())) != null) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "The option " + key.joined() + " of " + kind.function() + " is given twice");
            }
        }
        return new TopicCall(kind, brokers, topic, options);
    }

    private boolean isWord(Expression argument) {
        return argument instanceof Expression.Identifier name && binder.scope().aliasOf(name.joined()) == null;
    }

    private Literal.StringLiteral text(Expression argument) {
        if (constant(argument) instanceof Literal.StringLiteral text) {
            return text;
        }
        throw usage(ErrorCode.BAD_ARGUMENTS);
    }

    private Literal constant(Expression argument) {
        if (argument instanceof Expression.Identifier word && isWord(word)) {
            return new Literal.StringLiteral(word.joined());
        }
        if (!(binder.bind(argument) instanceof Bound.Constant constant) || constant.value().isNull(0)) {
            throw usage(ErrorCode.BAD_ARGUMENTS);
        }
        Expression.FunctionCall shown = Expression.FunctionCall.of(kind.function());
        if (TypeTraits.plain(constant.type()) instanceof TimeType) {
            Bound millis = binder.bind(Expression.FunctionCall.of("toUnixTimestamp64Milli",
                    Expression.FunctionCall.of("toDateTime64", argument,
                            new Literal.IntegerLiteral(BigInteger.valueOf(3)))));
            return new Literal.StringLiteral(Instant.ofEpochMilli((Long) ConstantValues.of(millis, shown)).toString());
        }
        return switch (ConstantValues.of(constant, shown)) {
            case Boolean truth -> new Literal.BooleanLiteral(truth);
            case Long number -> new Literal.IntegerLiteral(BigInteger.valueOf(number));
            case BigInteger number -> new Literal.IntegerLiteral(number);
            case Double number -> new Literal.FloatLiteral(number);
            case Object text -> new Literal.StringLiteral(text.toString());
        };
    }

    private UserException usage(ErrorCode code) {
        return new UserException(code, "Write " + kind.function() + "('host:9092'"
                + (kind == TopicCall.Kind.TOPICS ? "" : ", 'topic'")
                + " [, option = constant, …]). The name of a named collection may take the place of the brokers");
    }
}
