auth: {username: guest, password: guest}
extraPlugins: rabbitmq_stomp
image: {tag: 4.3.6}
