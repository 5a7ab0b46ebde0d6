import java.net.InetSocketAddress;
import java.util.Scanner;
import java.util.StringJoiner;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.ha.HAServiceProtocol.RequestSource;
import org.apache.hadoop.ha.HAServiceProtocol.StateChangeRequestInfo;
import org.apache.hadoop.ha.protocolPB.HAServiceProtocolClientSideTranslatorPB;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.NameNodeProxiesClient;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.security.UserGroupInformation;

/** Reads lines of the form "HOST VERB [NAME]", calls that NameNode once, and prints the result or the exception's class. */
public class Client {
  private static final HdfsConfiguration CONFIG = new HdfsConfiguration();

  public static void main(String[] args) {
    CONFIG.setInt("ipc.client.rpc-timeout.ms", 0); // so that the NameNode gives up first
    for (var input = new Scanner(System.in); input.hasNextLine(); ) {
      try {
        System.out.println(call(input.nextLine().split(" ")));
      } catch (RemoteException e) {
        System.out.println(e.getClassName());
      } catch (Exception e) {
        System.out.println(e.getClass().getName());
      }
    }
  }

  private static String call(String[] words) throws Exception {
    var address = new InetSocketAddress(words[0], 8020);
    var user = UserGroupInformation.getCurrentUser();
    var nameNode = NameNodeProxiesClient.createNonHAProxyWithClientProtocol(address, CONFIG, user, false, null);
    switch (words[1]) {
      case "activate" -> new HAServiceProtocolClientSideTranslatorPB(address, CONFIG)
          .transitionToActive(new StateChangeRequestInfo(RequestSource.REQUEST_BY_USER));
      case "mkdir" -> nameNode.mkdirs("/" + words[2], FsPermission.getDirDefault(), false);
      case "roll" -> nameNode.rollEdits();
      case "list" -> {
        var names = new StringJoiner(" ");
        for (var file : nameNode.getListing("/", new byte[0], false).getPartialListing()) {
          names.add(file.getLocalName());
        }
        return names.toString();
      }
      default -> throw new IllegalArgumentException(words[1]);
    }
    return "OK";
  }
}
