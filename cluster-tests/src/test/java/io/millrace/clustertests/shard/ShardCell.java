package io.millrace.clustertests.shard;

/** @param name letter and number of the plan, and a variant after a dot */
record ShardCell(String name, String what, Fault fault) {
    /** What it breaks it may leave broken: everything is healed afterwards. */
    interface Fault {
        void fire(ShardRig rig) throws Exception;
    }

    String plan() {
        return name.split("\\.", -1)[0];
    }

    boolean isMeantBy(String wanted) {
        return wanted.isEmpty() || name.equals(wanted) || name.startsWith(wanted + ".");
    }
}
