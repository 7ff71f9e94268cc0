package io.millrace.database.table.file;

import io.millrace.database.file.DataFile;
import io.millrace.formats.compression.FileCompression;
import io.millrace.formats.infer.FormatDetection;
import io.millrace.formats.infer.SchemaUnion;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Finds the format and the columns of files. Used by one thread.
 *
 * @param files is asked only if the path does not tell enough
 */
record FileShape(String path, Optional<FileCompression> compression, FormatSettings settings, QueryContext context,
        Supplier<List<DataFile>> files, Wording wording) {
    private static final int HEAD_BYTES = 1 << 20;

    /** What a message says if there is nothing to look at. */
    record Wording(String noMatch, String call) {
        static final Wording FILE = new Wording("no file on this node matches it", "file(path, format, structure)");
        static final Wording S3 = new Wording("no object with data matches it", "s3(url, …, format, structure)");
    }

    /** Whether the columns are those of all files, and not of the first. */
    static boolean readsAll(FormatSettings settings) {
        return settings.text(FormatSetting.SCHEMA_INFERENCE_MODE).equals("union");
    }

    FileEncoding encoding(Optional<String> format) {
        return encoding(format.map(FileEncoding::requireKnown)
                .or(() -> FormatDetection.ofFileName(path))
                .orElseGet(() -> look("format", encoding("auto"), false, (file, bytes) -> {
                    byte[] head = bytes.take(HEAD_BYTES);
                    return FormatDetection.ofFile(file.name(), settings, head, head.length < HEAD_BYTES);
                })));
    }

    private FileEncoding encoding(String format) {
        return new FileEncoding(format, compression, settings);
    }

    Schema columns(FileEncoding encoding) {
        SchemaUnion union = new SchemaUnion(encoding.format(), settings);
        boolean readsAll = readsAll(settings);
        DataFile last = look("structure", encoding, readsAll, (file, bytes) -> Allowance.leaving(_ -> 0, () -> {
            sample(bytes, encoding, union);
            return file;
        }));
        return readsAll ? union.schema() : OpenedFile.naming(last, union::schema);
    }

    private void sample(OpenedFile bytes, FileEncoding encoding, SchemaUnion union) {
        try (SpilledInput spill = new SpilledInput(context)) {
            if (encoding.isColumnar()) {
                union.add(bytes.section(spill, context.allowance()));
            } else {
                union.add(bytes);
            }
        } catch (IOException e) {
            throw bytes.undecodable(e);
        }
    }

    /** Looks at the first file that has data, or at all that have. Returns what the last look gave. */
    private <T> T look(String what, FileEncoding encoding, boolean readsAll, BiFunction<DataFile, OpenedFile, T> look) {
        List<DataFile> all = files.get();
        Optional<T> last = Optional.empty();
        for (int i = 0; i < all.size() && (readsAll || last.isEmpty()); i++) {
            DataFile file = all.get(i);
            Optional<T> found = OpenedFile.naming(file, () -> with(file, encoding, (_, bytes) -> bytes.read() >= 0)
                    .filter(hasData -> hasData)
                    .flatMap(_ -> with(file, encoding, look)));
            last = found.isPresent() ? found : last;
        }
        return last.orElseThrow(() -> new UserException(ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE,
                "The " + what + " of '" + path + "' cannot be found: "
                        + (all.isEmpty() ? wording.noMatch() : "there are no data")
                        + ". Name it: " + wording.call()));
    }

    private <T> Optional<T> with(DataFile file, FileEncoding encoding, BiFunction<DataFile, OpenedFile, T> look) {
        return OpenedFile.of(file, encoding, context::checkRunning).map(opened -> {
            try (opened) {
                return look.apply(file, opened);
            }
        });
    }
}
