<?xml version="1.0"?>
<rss version="2.0">
  <channel>
    <title>News</title>
    <link>http://feeds:8000/</link>
    <item><title>First</title><link>http://feeds:8000/1</link></item>
  </channel>
</rss>
