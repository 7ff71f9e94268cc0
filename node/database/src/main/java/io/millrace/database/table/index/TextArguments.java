package io.millrace.database.table.index;

import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.sql.analysis.ExpressionAnalyzer;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.string.Tokenizer;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.TextIndexDefinition;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.string.StringType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What stands in {@code text(tokenizer = …, preprocessor = …)}. */
record TextArguments(Tokenizer tokenizer, @Nullable Expression preprocessor) {

    static TextArguments of(DdlStatement.IndexDefinition index) {
        Map<String, Expression> values = new HashMap<>();
        for (Expression argument : index.type() instanceof Expression.FunctionCall call ? call.arguments()
                : List.<Expression> of()) {
            if (!(argument instanceof Expression.FunctionCall pair && pair.name().equals("equals")
                    && pair.arguments().size() == 2
                    && pair.arguments().getFirst() instanceof Expression.Identifier name
                    && values.put(name.joined(), pair.arguments().getLast()) == null)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "text takes each argument once, as name = value, not " + SqlText.format(argument));
            }
        }
        Expression tokenizer = values.remove("tokenizer");
        Expression preprocessor = values.remove("preprocessor");
        if (tokenizer == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "text needs a tokenizer, as in text(tokenizer = splitByNonAlpha)");
        }
        if (!values.isEmpty()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "text supports the arguments tokenizer and preprocessor, not " + values.keySet());
        }
        return new TextArguments(Tokenizer.of(tokenizer), preprocessor);
    }

    /**
    * @param indexed the index's expressions, with ALIAS columns expanded
    * @param expand expands those columns
    */
    TextIndexDefinition over(String name, List<Expression> indexed, UnaryOperator<Expression> expand,
            ExpressionAnalyzer analyzer) {
        if (indexed.size() != 1) {
            throw new UserException(ErrorCode.INCORRECT_NUMBER_OF_COLUMNS,
                    "text takes one expression, not " + indexed.size());
        }
        Bound value = analyzer.bind(indexed.getFirst());
        if (!StringType.isStringLike(SummaryColumns.elementType(value.type()))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "text needs strings or arrays of strings, but the type is " + value.type().text());
        }
        TextIndexDefinition index = new TextIndexDefinition(name, indexed.getFirst(),
                Parts.slotsOf(List.of(value)).stream().map(Bound.Slot::name).collect(Collectors.toSet()),
                value.type() instanceof ArrayType, tokenizer,
                preprocessor == null ? null : expand.apply(preprocessor));
        if (preprocessor != null) {
            checkPreprocessor(index, SqlText.format(preprocessor), analyzer);
        }
        return index;
    }

    /** A search applies it to its needle too, so it can read nothing but the text. */
    private static void checkPreprocessor(TextIndexDefinition index, String written, ExpressionAnalyzer analyzer) {
        Expression ofNeedle = index
                .preprocessedText(Expression.FunctionCall.of("materialize", new Literal.StringLiteral("")));
        Bound result = analyzer.bind(ofNeedle);
        if (Parts.any(result, Bound.Slot.class::isInstance)) {
            throw new UserException(ErrorCode.UNKNOWN_IDENTIFIER,
                    "The preprocessor " + written + " may read only the indexed expression");
        }
        if (ofNeedle.equals(index.preprocessor()) || !StringType.isStringLike(TypeTraits.plain(result.type()))
                || ExpressionTraits.findNondeterministic(index.preprocessedText(index.expression())).isPresent()) {
            throw new UserException(ErrorCode.INCORRECT_QUERY, "The preprocessor " + written
                    + " must make a string of the indexed expression, and be deterministic");
        }
    }
}
