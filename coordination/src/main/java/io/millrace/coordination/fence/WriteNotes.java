package io.millrace.coordination.fence;

import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;

/** Listens to each transaction that passes a fence. Called on the writing thread; it must be quick and must not throw. */
public interface WriteNotes {

    WriteNotes NONE = _ -> Note.NONE;

    /** The operations, without the check of the fence, are about to be sent. */
    Note sending(List<ZnodeOp> ops);

    /** Gets at most one call, and none if the outcome stays unknown. */
    interface Note {

        Note NONE = new Note() {
            @Override
            public void applied(List<String> paths) {}

            @Override
            public void refused() {}
        };

        /** @param paths as ZooKeeper returned them for the operations; empty if the reply was lost */
        void applied(List<String> paths);

        /** The transaction is not applied, and never will be. */
        void refused();
    }
}
