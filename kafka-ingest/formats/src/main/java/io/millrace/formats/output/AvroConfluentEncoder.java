package io.millrace.formats.output;

import io.millrace.formats.avro.AvroRowWriter;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** Avro rows that each begin with the id of their schema. The schema is registered when the output first begins. */
final class AvroConfluentEncoder implements BlockEncoder {
    private final ExternalSchemas.Registry registry;
    private final String subject;
    private final AvroRowWriter writer;
    private int id = -1;

    AvroConfluentEncoder(Schema schema, FormatSettings settings) {
        this.registry = settings.schemas().registry(settings);
        this.subject = settings.text(FormatSetting.OUTPUT_FORMAT_AVRO_CONFLUENT_SUBJECT);
        if (subject.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "To write AvroConfluent, set output_format_avro_confluent_subject, usually to '<topic>-value'");
        }
        this.writer = new AvroRowWriter(schema, settings);
    }

    @Override
    public void begin(ByteSink out) {
        if (id < 0) {
            id = registry.register(subject, "AVRO", writer.schemaText());
        }
    }

    @Override
    public void write(Block block, ByteSink out) {
        for (int row = 0; row < block.rowCount(); row++) {
            out.put(0);
            out.putLittleEndian(Integer.reverseBytes(id), Integer.BYTES);
            writer.write(block, row, out);
        }
    }
}
