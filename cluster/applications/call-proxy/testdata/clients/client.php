<?php
// Usage: LIBRARY PORT. Makes one call for each line of JSON, and prints its first value or its error.
[, $library, $port] = $argv;

if ($library === "phpredis") {
    $redis = new Redis();
    $redis->connect("127.0.0.1", $port);
    $call = fn(...$words) => $redis->rawCommand(...$words);
} elseif ($library === "curl") {
    $curl = curl_init();
    $call = function ($method, $path, $body = null) use ($curl, $port) {
        curl_reset($curl);
        curl_setopt_array($curl, [
            CURLOPT_URL => "http://127.0.0.1:$port$path", CURLOPT_CUSTOMREQUEST => $method,
            CURLOPT_RETURNTRANSFER => true, CURLOPT_FAILONERROR => true, CURLOPT_PROXY => "",
        ] + ($body ? [CURLOPT_POSTFIELDS => $body] : []));
        $text = curl_exec($curl);
        return $text === false ? throw new Exception(curl_error($curl)) : $text;
    };
} else {
    $source = substr($library, strlen("pdo_")) . ":host=127.0.0.1;port=$port;dbname=app";
    $pdo = new PDO($source, "app", "hunter7399999", [PDO::ATTR_EMULATE_PREPARES => false]);
    $call = function ($sql, ...$values) use ($pdo) {
        static $prepared = [];
        $statement = $prepared[$sql] ??= $pdo->prepare($sql);
        $statement->execute($values);
        return $statement->fetchAll()[0][0] ?? null;
    };
}

while ($line = fgets(STDIN)) {
    try {
        echo json_encode(["value" => @$call(...json_decode($line)) ?: null]), "\n";
    } catch (Throwable $error) {
        echo json_encode(["error" => $error->getMessage()]), "\n";
    }
}
