package io.millrace.pipelines.proposal;

import io.millrace.formats.infer.LosslessGuess;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Applies {@link LosslessGuess} to the fields that inference has taken for numbers. Pure. */
record NumberFields(boolean isJson) {
    /** The columns, with String in place of each number type that would change the messages' texts. */
    Schema lossless(Schema inferred, List<KeptMessage> messages, SampleParser parser) {
        Schema asTexts = new Schema(
                inferred.fields().stream().map(field -> new Field(field.name(), asText(field.type()))).toList());
        List<FieldSample> texts = FieldSample.of(asTexts, parser.parse(messages, asTexts, "").rows());
        return new Schema(IntStream.range(0, texts.size())
                .mapToObj(i -> new Field(texts.get(i).name(), lossless(inferred.field(i).type(), texts.get(i))))
                .toList());
    }

    /** Only JSON lets a number inside another value be read as a String. */
    private DataType asText(DataType type) {
        return switch (type) {
            case NumberType _ -> StringType.STRING;
            case NullableType nullable -> new NullableType(asText(nullable.inner()));
            case ArrayType array when isJson -> new ArrayType(asText(array.element()));
            case TupleType tuple when isJson && !tuple.names().isEmpty() ->
                new TupleType(tuple.elements().stream().map(this::asText).toList(), tuple.names());
            default -> type;
        };
    }

    private DataType lossless(DataType type, FieldSample texts) {
        List<FieldSample> members = texts.members();
        return switch (type) {
            case NumberType number -> {
                List<String> filled = texts.texts().stream().filter(text -> !text.isEmpty()).toList();
                Optional<String> loss = number.isFloating() ? LosslessGuess.lossAsFloats(filled, isJson)
                        : LosslessGuess.lossAsNumbers(filled, isJson);
                yield loss.isPresent() ? StringType.STRING : type;
            }
            case NullableType nullable -> new NullableType(lossless(nullable.inner(), texts));
            case ArrayType array when isJson ->
                texts.elements().<DataType> map(each -> new ArrayType(lossless(array.element(), each))).orElse(type);
            case TupleType tuple when isJson && !members.isEmpty() -> new TupleType(IntStream.range(0, members.size())
                    .mapToObj(i -> lossless(tuple.elements().get(i), members.get(i)))
                    .toList(), tuple.names());
            default -> type;
        };
    }
}
