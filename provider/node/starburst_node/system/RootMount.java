import java.util.List;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Compares Alluxio's listings with S3. If S3 refuses a listing, Alluxio answers with the files that it happens to know,
 * often none. If S3 fails for a single file, Alluxio treats that file as deleted.
 */
final class RootMount {
    // The node program puts the root mount, its region and its endpoint into the jar.
    static final ResourceBundle SETTINGS = ResourceBundle.getBundle("starburst-root-mount");
    // Alluxio reads the whole folder for each page anyway. It adds 1 to this number.
    static final String ALL_KEYS = String.valueOf(Integer.MAX_VALUE - 1);
    private static final long MINUTE = 60_000_000_000L;
    private static Map<Object, List<Integer>> confirmed = new ConcurrentHashMap<>();
    private static long confirmedSince = System.nanoTime();

    /**
     * Returns Alluxio's listing with the files that it has left out. A listing maps keys to files, and common prefixes to
     * null. S3 confirms each empty or changed listing, and every other one once a minute.
     */
    static <T> Map<String, T> complete(Object request, Map<String, T> inAlluxio, Supplier<Map<String, T>> listS3) {
        var fingerprint = List.of(inAlluxio.size(), inAlluxio.keySet().hashCode());
        if (fingerprint.equals(confirmedThisMinute().get(request))) {
            return inAlluxio;
        }
        confirmedThisMinute().remove(request);
        var inS3 = listS3.get();
        inS3.entrySet().removeIf(RootMount::isFolderMarker);
        if (!inAlluxio.isEmpty() && inAlluxio.keySet().containsAll(inS3.keySet())) {
            confirmedThisMinute().put(request, fingerprint);
            return inAlluxio;
        }
        // Another program may have replaced files. With the old and the new ones, rows would count twice.
        if (inAlluxio.entrySet().stream().anyMatch(entry -> !isFolderMarker(entry) && !inS3.containsKey(entry.getKey()))) {
            return inAlluxio;
        }
        // The size of an overwritten file must match the version that Alluxio serves.
        inS3.putAll(inAlluxio);
        return inS3;
    }

    /** A single page cannot be compared with S3. A custom build of Alluxio may limit its size. */
    static void rejectTruncated(boolean isTruncated, String prefix) {
        if (isTruncated) {
            throw new IllegalStateException("Alluxio truncated the listing of " + prefix);
        }
    }

    // Alluxio lists one for each subfolder, and none for the folder itself, whatever S3 has.
    private static boolean isFolderMarker(Map.Entry<String, ?> entry) {
        return entry.getValue() != null && entry.getKey().endsWith("/");
    }

    private static synchronized Map<Object, List<Integer>> confirmedThisMinute() {
        if (System.nanoTime() - confirmedSince > MINUTE) {
            confirmed = new ConcurrentHashMap<>();
            confirmedSince = System.nanoTime();
        }
        return confirmed;
    }
}
