package io.millrace.storage.memory;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.type.Block;
import java.util.Iterator;
import java.util.stream.IntStream;

/** Merges a table whose sorting key is a list of columns, and keeps all rows. */
public record LayoutRecipe(TableLayout layout, MergeSettings settings) implements MergeRecipe {
    @Override
    public SortedRows read(VisiblePart part) {
        Iterator<Integer> granules = IntStream.range(0, part.manifest().granuleCount()).iterator();
        return () -> {
            if (!granules.hasNext()) {
                return null;
            }
            Block block = TableScan.readGranule(new ReadRequest(layout.columns()), part, granules.next());
            return new KeyedBlock(block, SortKey.of(block, layout.sortingKey()));
        };
    }

    @Override
    public MergeRule rule() {
        return MergeRule.KEEP_ALL;
    }
}
