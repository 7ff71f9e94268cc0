package io.millrace.coordination.member;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znodes;
import java.util.Optional;

/** What {@code /cluster/id} says of the tree. Every value has the field {@code id}; in most, it matches no node's cluster id. */
public sealed interface ClusterRoot {
    String PATH = "/cluster/id";

    record Live(String id) implements ClusterRoot {}

    /**
     * The tree is being written, and must not be used.
     *
     * @param savedOn the node that has a file with what was there before; empty if there was nothing to save
     * @param savedAs the name of that file
     */
    record Recovering(String formerId, String savedOn, String savedAs) implements ClusterRoot {}

    /** @param to servers and root, for people */
    record Moved(String formerId, String to) implements ClusterRoot {}

    /** Empty if no node has ever started with this tree. */
    static Optional<Versioned<ClusterRoot>> read(Znodes znodes) {
        return znodes.read(PATH).map(znode -> new Versioned<>(decode(znode.text()), znode.version()));
    }

    static ClusterRoot decode(String text) {
        Fields fields = Members.NEWEST_FORMAT.decode(text, PATH);
        if (!fields.has("former")) {
            return new Live(fields.string("id"));
        }
        return fields.has("movedTo") ? new Moved(fields.string("former"), fields.string("movedTo"))
                : new Recovering(fields.string("former"), fields.string("savedOn"), fields.string("savedAs"));
    }

    /** Uses the version that stops releases up to format level 6, because they would not compare the id with their disks. */
    default String encode() {
        return Members.CLOSED_FORMAT.encode(switch (this) {
            case Live live -> new Fields().with("id", live.id());
            // "rebuilding" is the released text of this mark.
            case Recovering recovering -> new Fields().with("id", "rebuilding")
                    .with("former", recovering.formerId())
                    .with("savedOn", recovering.savedOn())
                    .with("savedAs", recovering.savedAs());
            case Moved moved ->
                new Fields().with("id", "moved").with("former", moved.formerId()).with("movedTo", moved.to());
        });
    }
}
