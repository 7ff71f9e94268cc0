package io.millrace.formats;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.text.SchemaId;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Makes and reads Avro for tests. Schemas may be written with single quotes. */
final class AvroData {
    private AvroData() {}

    /** A GUID's last bytes are the index. In the topic {@code linked}, numbers start at the second schema, as in another context. */
    static int indexOf(SchemaId id) {
        return switch (id) {
            case SchemaId.Numbered numbered -> numbered.number() + (numbered.topic().equals("linked") ? 1 : 0);
            case SchemaId.Guid guid -> (int) guid.value().getLeastSignificantBits();
        };
    }

    /** Schemas in a list; see {@link #indexOf}. */
    record Listed(List<RegisteredSchema> all) implements ExternalSchemas, ExternalSchemas.Registry {
        @Override
        public Registry registry(FormatSettings settings) {
            return this;
        }

        @Override
        public String readFile(String path) {
            return NONE.readFile(path);
        }

        @Override
        public RegisteredSchema fetch(SchemaId named) {
            int id = indexOf(named);
            if (id < 0 || id >= all.size()) {
                throw new DecoderUnavailableException("away", null);
            }
            return all.get(id);
        }

        @Override
        public int register(String subject, String type, String text) {
            all.add(new RegisteredSchema(type, text.replace('\'', '"'), Map.of()));
            return all.size() - 1;
        }
    }

    /** @param list {@code name=value,…} */
    static FormatSettings settings(String list) {
        FormatSettings settings = Golden.DEFAULTS.withSchemas(new Listed(new ArrayList<>()))
                .with("output_format_avro_confluent_subject", "s");
        for (String pair : list.split(",", -1)) {
            settings = pair.isEmpty() ? settings : settings.with(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        }
        return settings;
    }

    static String recordOf(String type) {
        return "{'type':'record','name':'r','fields':[{'name':'x','type':" + type + "}]}";
    }

    static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    static byte[] container(String schema, String codec, long rowCount, byte[] block, int blockCount) {
        ByteSink out = new ByteSink(256);
        out.put(hex("4f626a0104"));
        for (String text : List.of("avro.schema", schema.replace('\'', '"'), "avro.codec", codec)) {
            out.putVarint(2L * text.length());
            out.put(text);
        }
        out.put(new byte[17]);
        for (int i = 0; i < blockCount; i++) {
            out.putVarint(2 * rowCount);
            out.putVarint(2L * block.length);
            out.put(block);
            out.put(new byte[16]);
        }
        return out.copyBytes();
    }

    static Block decode(String format, Schema schema, FormatSettings settings, byte[] data) {
        BlockBuilder to = new BlockBuilder(schema, 4);
        InputFormats.decoder(format, schema, settings).decode(data, 0, data.length, to);
        return to.build();
    }

    static byte[] encode(String format, Block block, FormatSettings settings) {
        ByteSink out = new ByteSink(256);
        BlockEncoder encoder = OutputFormats.encoder(format, block.schema(), settings);
        encoder.begin(out);
        encoder.write(block, out);
        encoder.end(OutputStatistics.NONE, out);
        return out.copyBytes();
    }
}
