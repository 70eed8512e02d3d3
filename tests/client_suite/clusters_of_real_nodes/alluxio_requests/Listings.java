import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The listings of the stubs, and the cases for both SDKs. A file has the size 1 in Alluxio, and 2 in S3. */
final class Listings {
    private static final int PAGE = 3;
    private static volatile String inAlluxio = "";
    private static volatile String inS3 = "";

    /** The function takes a prefix and a delimiter. It returns the files with their sizes, and the folders. */
    static void check(String folder, BiFunction<String, String, Stream<String>> list) {
        String[][] cases = {
            // The keys in Alluxio, the keys in S3, the result, and the servers that get requests.
            {"a b", "a b", "a1 b1", "alluxio s3"},
            {"a b", "a b", "a1 b1", "alluxio"},
            {"a", "a b", "a1 b2", "alluxio s3"},
            {"a", "a b/", "a1 b/", "alluxio s3"},
            {"a", "b", "a1", "alluxio s3"},
            {"", "", "", "alluxio s3"},
            {"", "a", "a2", "alluxio s3"},
            // Another mount, or a file that is only cached.
            {"a b c", "a", "a1 b1 c1", "alluxio s3"},
            {"a b c d", "a b c d e", "a1 b1 c1 d1 e2", "alluxio s3 s3"},
            {"a/", "a/", "a/", "alluxio s3"},
        };
        for (String[] each : cases) {
            inAlluxio = each[0];
            inS3 = each[1];
            String listed = String.join(" ", list.apply(folder, "/").toList());
            assert listed.equals(each[2]) : listed + " for " + List.of(each);
            Stubs.expect(each[3].split(" "));
        }
        // A recursive listing that lacks all files has the same keys as the last one.
        inS3 = "a/b";
        assert list.apply(folder, null).toList().equals(List.of("a/b2", "a/1"));
        Stubs.expect("alluxio", "s3");
        for (String keys : List.of("", "a")) {
            inAlluxio = keys;
            fails(() -> list.apply("denied/", "/"), "403");
            Stubs.expect("alluxio", "s3");
        }
        inAlluxio = "a b c d";
        fails(() -> list.apply("truncated/", "/"), "Alluxio truncated");
        Stubs.expect("alluxio");
    }

    private static void fails(Runnable request, String words) {
        try {
            request.run();
            assert false : "no error";
        } catch (RuntimeException expected) {
            assert expected.getMessage().contains(words) : expected;
        }
    }

    /** Unlike S3, Alluxio returns as many keys as a client requests. */
    static String page(String query, boolean isAlluxio) {
        var keys = Stream.of((isAlluxio ? inAlluxio : inS3).split(" ")).filter(key -> !key.isEmpty()).toList();
        int start = number(query, "continuation-token", 0);
        int limit = isAlluxio && !query.contains("truncated") ? number(query, "max-keys", PAGE) : PAGE;
        int end = Math.min(keys.size(), start + limit);
        var xml = new StringBuilder("<ListBucketResult><IsTruncated>" + (end < keys.size()) + "</IsTruncated>");
        if (end < keys.size()) {
            xml.append("<NextContinuationToken>" + end + "</NextContinuationToken>");
        }
        for (String key : keys.subList(start, end)) {
            xml.append(key.endsWith("/") && query.contains("delimiter=/")
                    ? "<CommonPrefixes><Prefix>" + key + "</Prefix></CommonPrefixes>"
                    : "<Contents><Key>" + key + "</Key><Size>" + (isAlluxio ? 1 : 2) + "</Size></Contents>");
        }
        if (!isAlluxio) {
            xml.append("<Contents><Key>marker/</Key><Size>0</Size></Contents>");
        }
        return xml + "</ListBucketResult>";
    }

    private static int number(String query, String name, int otherwise) {
        var found = Pattern.compile(name + "=(\\d+)").matcher(query);
        return found.find() ? Integer.parseInt(found.group(1)) : otherwise;
    }
}
