package io.millrace.storage.detached;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.part.FileHash;
import io.millrace.storage.store.StoredPart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The folder of one detached or frozen part, with what its name says. */
public record PartFolder(Path path, String partition, long minBlock, long maxBlock, int level) {
    private static final Pattern NAME = Pattern
            .compile("([-a-zA-Z0-9]+)_(\\d{1,18})_(\\d{1,18})_(\\d{1,9})(_\\d+)?(_try\\d+)?");
    private static final String DATA = "data.sst";
    private static final String LABEL = "part.txt";
    private static final String OBJECT = "object.txt";
    private static final int BUFFER_BYTES = 1 << 18;
    private static final int MAX_LABEL_BYTES = 16 << 20;

    /** A part of a table. The caller holds a reference to it. A cold part is downloaded instead of linked. */
    public record Source(String name, StoredPart part, PartLabel label) {
        void linkInto(Path parent) {
            linkAs(parent.resolve(name));
        }

        void linkAs(Path folder) {
            Allowance.checkCurrent();
            Folders.create(folder);
            Path data = folder.resolve(DATA);
            part.syncedFile()
                    .ifPresentOrElse(file -> Folders.access(file, () -> Files.createLink(data, file)),
                            () -> download(data));
            Folders.write(folder.resolve(LABEL), label.encode());
        }

        private void download(Path data) {
            String checksum = Folders.access(data, () -> {
                FileHash hash = new FileHash();
                byte[] buffer = new byte[BUFFER_BYTES];
                try (PartFile object = part.openFile(); OutputStream out = Files.newOutputStream(data)) {
                    for (long offset = 0; offset < object.sizeBytes();) {
                        Allowance.checkCurrent();
                        int count = object.read(offset, buffer, 0, buffer.length);
                        hash.update(buffer, 0, count);
                        out.write(buffer, 0, count);
                        offset += count;
                    }
                }
                return hash.finish();
            });
            if (!checksum.equals(label.fileChecksum())) {
                throw part.cold()
                        .orElseThrow()
                        .damaged(new CorruptionException(
                                "its checksum is " + checksum + ", expected " + label.fileChecksum()));
            }
            Folders.sync(data);
        }
    }

    /** Writes a part's folder that says where its file is, instead of having it. */
    static void noteObject(Path folder, PartFact part, PartLabel label) {
        ColdPlace place = part.cold().orElseThrow();
        Folders.create(folder);
        Folders.write(folder.resolve(LABEL), label.encode());
        Folders.write(folder.resolve(OBJECT),
                "To get " + DATA + ", download " + place.key(part.partId()) + " from disk "
                        + place.disk() + ".\n");
    }

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** The parts in a folder, by table partition and block number. Other names are ignored. */
    static List<PartFolder> in(Path parent) {
        List<PartFolder> parts = new ArrayList<>();
        for (Path path : Folders.list(parent)) {
            Matcher name = NAME.matcher(Folders.name(path));
            if (name.matches()) {
                parts.add(new PartFolder(path, name.group(1), Long.parseLong(name.group(2)),
                        Long.parseLong(name.group(3)), Integer.parseInt(name.group(4))));
            }
        }
        parts.sort(Comparator.comparing(PartFolder::partition).thenComparingLong(PartFolder::minBlock));
        return parts;
    }

    public String name() {
        return Folders.name(path);
    }

    public Path data() {
        return path.resolve(DATA);
    }

    /** 0 if the file is missing. */
    public long sizeBytes() {
        return data().toFile().length();
    }

    /** Reads the label and checks the whole file against it. */
    public PartLabel verify() {
        PartLabel label = readLabel();
        String actual = Folders.access(data(), () -> FileHash.of(data()));
        if (!actual.equals(label.fileChecksum())) {
            throw new UserException(ErrorCode.CHECKSUM_DOESNT_MATCH, "File " + data() + " is damaged: its checksum is "
                    + actual + ", expected " + label.fileChecksum() + ". Copy it again");
        }
        return label;
    }

    private PartLabel readLabel() {
        Path file = path.resolve(LABEL);
        byte[] bytes = Folders.access(file, () -> {
            try (InputStream in = Files.newInputStream(file)) {
                return in.readNBytes(MAX_LABEL_BYTES);
            }
        });
        try {
            return PartLabel.decode(new String(bytes, StandardCharsets.UTF_8).strip(), file.toString());
        } catch (CorruptionException | IllegalArgumentException e) {
            throw new UserException(ErrorCode.CORRUPTED_DATA, "File " + file + " is not the label of a part: "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    public void delete() {
        Folders.delete(path);
    }
}
