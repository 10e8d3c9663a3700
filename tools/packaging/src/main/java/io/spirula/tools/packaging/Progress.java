package io.spirula.tools.packaging;

/** Prints the lines from which {@code maven_progress} in toolchain.sh learns what a build is doing. */
final class Progress {
    private Progress() {}

    /** Reports the start of an activity, such as "packing the tarball". */
    static void report(String activity) {
        System.out.println("Packaging: " + activity);
    }

    /** Reports the end of the program's last activity. */
    static void done() {
        report("done");
    }
}
