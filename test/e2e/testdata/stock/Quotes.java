import java.net.URI;

import org.springframework.amqp.AmqpException;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.adapter.MessageListenerAdapter;
import org.springframework.amqp.rabbit.listener.adapter.ReplyingMessageListener;
import org.springframework.context.support.GenericApplicationContext;

/** "Quotes server" answers the requests that "Quotes caller" sends with a RabbitTemplate, by direct reply-to. See ./install. */
public class Quotes {
    private static final String REQUESTS = "quotes.requests";

    public static void main(String[] args) throws InterruptedException {
        var connections = new CachingConnectionFactory(URI.create(System.getenv("AMQP_URL")));
        if (args[0].equals("server")) {
            serve(connections);
        } else {
            call(new RabbitTemplate(connections));
        }
    }

    private static void serve(CachingConnectionFactory connections) {
        ReplyingMessageListener<String, String> echo = request -> request;
        var listener = new SimpleMessageListenerContainer(connections);
        listener.setQueueNames(REQUESTS);
        listener.setMessageListener(new MessageListenerAdapter(echo));

        var context = new GenericApplicationContext();
        context.registerBean(CachingConnectionFactory.class, () -> connections);
        context.registerBean(RabbitAdmin.class, () -> new RabbitAdmin(connections));
        context.registerBean(Queue.class, () -> new Queue(REQUESTS));
        context.registerBean(SimpleMessageListenerContainer.class, () -> listener);
        context.refresh();
    }

    private static void call(RabbitTemplate template) throws InterruptedException {
        for (int number = 0; ; number++) {
            String id = "calls#" + number;
            System.out.println("sent " + id + " " + System.currentTimeMillis());
            try {
                Object reply = template.convertSendAndReceive(REQUESTS, id);
                if (reply != null) {
                    System.out.println("received " + reply + " " + System.currentTimeMillis());
                }
            } catch (AmqpException error) {
                System.err.println(id + " failed: " + error);
            }
            Thread.sleep(100);
        }
    }
}
