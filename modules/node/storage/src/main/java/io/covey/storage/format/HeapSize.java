package io.covey.storage.format;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/** Estimates the heap use of payloads and chunks. Thread-safe. */
public final class HeapSize {
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int REGION_BYTES_MIN = 1 << 20;

    private HeapSize() {}

    /**
     * Returns the heap that an array takes. G1 gives whole regions to an array of half a region or more, up to twice
     * its length.
     */
    public static long of(byte[] array) {
        boolean isSmall = array.length < REGION_BYTES_MIN / 2 - ARRAY_HEADER_BYTES;
        return isSmall ? array.length : of(array.length, G1Regions.BYTES);
    }

    public static long of(int length, long regionBytes) {
        long size = (long) length + ARRAY_HEADER_BYTES;
        return regionBytes == 0 || size < regionBytes / 2
                ? length
                : (size + regionBytes - 1) / regionBytes * regionBytes;
    }

    /**
     * A lazy holder, initialized by the first large array because loading the management beans slows down startup.
     */
    private static final class G1Regions {
        /** The size of G1's regions; 0 with another collector. */
        static final long BYTES = Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("G1HeapRegionSize")
                .getValue());
    }
}
