import { useState } from "react";
import { Text, View } from "react-native";
import { signIn } from "./account.js";
import { Button, Field, Notice, styles } from "./parts.js";

/** @param {{ onSignIn(account: import("./account.js").Account): void }} props */
export function SignIn({ onSignIn }) {
  const [server, setServer] = useState("");
  const [user, setUser] = useState("");
  const [password, setPassword] = useState("");
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState("");
  const submit = (/** @type {boolean} */ register) => {
    setBusy(true);
    signIn({ server: server.trim(), user: user.trim(), password, register }).then(onSignIn, ({ message }) => {
      setError(message);
      setBusy(false);
    });
  };
  const disabled = busy || !server || !user || !password;
  return (
    <View style={styles.form}>
      <Text role="heading" style={styles.title}>chatnode</Text>
      <Field label="Server" placeholder="https://chat.example.org" value={server} onChangeText={setServer} inputMode="url" />
      <Field label="User name" value={user} onChangeText={setUser} autoComplete="username" />
      <Field label="Password" value={password} onChangeText={setPassword} autoComplete="current-password" secureTextEntry />
      <Notice text={error} />
      <Button label="Sign in" disabled={disabled} onPress={() => submit(false)} />
      <Button label="Create account" disabled={disabled} onPress={() => submit(true)} />
    </View>
  );
}
