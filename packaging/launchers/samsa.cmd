@"%~dp0..\node\node.exe" "%~dp0samsa.js" %*
