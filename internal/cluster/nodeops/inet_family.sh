echo '{inet6, @IPV6@}.' > @INETRC@
