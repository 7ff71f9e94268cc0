package io.millrace.storage.move;

import io.millrace.storage.store.PartRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Chooses whole parts. */
final class PartPick {
    private PartPick() {}

    /** The largest parts that fit, and one more if that comes closer. Large parts are merged seldom, so their copies last. */
    static List<PartRecord> closestTo(long aboutBytes, List<PartRecord> parts, int maxCount) {
        List<PartRecord> picked = new ArrayList<>();
        PartRecord smallestLeft = null;
        long roomBytes = aboutBytes;
        for (PartRecord part : parts.stream()
                .sorted(Comparator.<PartRecord> comparingLong(each -> each.fact().sizeBytes()).reversed())
                .toList()) {
            if (picked.size() == maxCount) {
                return picked;
            }
            if (part.fact().sizeBytes() <= roomBytes) {
                picked.add(part);
                roomBytes -= part.fact().sizeBytes();
            } else {
                smallestLeft = part;
            }
        }
        if (smallestLeft != null && picked.size() < maxCount
                && smallestLeft.fact().sizeBytes() - roomBytes < roomBytes) {
            picked.add(smallestLeft);
        }
        return picked;
    }
}
