package io.millrace.backup.write;

import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupKey;
import io.millrace.storage.cut.CutPart;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** The parts that make one file of a backup. They are on the same nodes. */
record PartGroup(List<CutPart> parts) {
    /** Making a file durable takes as long as copying about so much. */
    private static final long SMALL_BYTES = 1 << 20;
    /** A pack stays as a whole while an increment needs one of its parts. */
    private static final long FULL_PACK_BYTES = 8 << 20;
    static final int MAX_PACK_PARTS = 256;
    static final int MIN_PACK_PARTS = 32;

    /** Small parts share files where there are many. The same parts give the same groups, so that a second run finds its files. Pure. */
    static List<PartGroup> of(List<CutPart> parts) {
        List<PartGroup> groups = new ArrayList<>();
        Map<Set<String>, List<CutPart>> small = new LinkedHashMap<>();
        for (CutPart part : parts) {
            if (part.fact().sizeBytes() < SMALL_BYTES) {
                small.computeIfAbsent(Set.copyOf(part.nodes()), _ -> new ArrayList<>()).add(part);
            } else {
                groups.add(new PartGroup(List.of(part)));
            }
        }
        small.values()
                .forEach(each -> groups
                        .addAll(each.size() < MIN_PACK_PARTS ? new PartGroup(each).split() : packs(each)));
        return groups;
    }

    private static List<PartGroup> packs(List<CutPart> parts) {
        List<PartGroup> packs = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int end = 1; end <= parts.size(); end++) {
            bytes += parts.get(end - 1).fact().sizeBytes();
            if (end == parts.size() || end - from == MAX_PACK_PARTS || bytes >= FULL_PACK_BYTES) {
                packs.add(new PartGroup(parts.subList(from, end)));
                from = end;
                bytes = 0;
            }
        }
        return packs;
    }

    List<PartGroup> split() {
        return parts.stream().map(part -> new PartGroup(List.of(part))).toList();
    }

    long sizeBytes() {
        return parts.stream().mapToLong(part -> part.fact().sizeBytes()).sum();
    }

    FileRequest order(String cut, String holder, Optional<BackupKey> key) {
        String names = parts.stream().map(part -> BackupFile.nameOf(part.fact())).collect(Collectors.joining(" "));
        String name = parts.size() == 1 ? names
                : "parts/pack-"
                        + UUID.nameUUIDFromBytes(names.getBytes(StandardCharsets.UTF_8)).toString().replace("-", "");
        return new FileRequest(cut, holder, name,
                parts.stream().map(part -> FileRequest.Wanted.of(part.fact())).toList(),
                key);
    }
}
